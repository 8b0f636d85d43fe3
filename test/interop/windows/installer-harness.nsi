; Calls our macros in the order of electron-builder's templates, whose plugins only exist for 32-bit Windows.
; Arguments: /allusers, --with-system, --updated. With BUILD_UNINSTALLER, the program uninstalls.
; With RECORDER, it stands in for a tool of Windows instead, and appends its command line to C:\commands.txt.

Target amd64-unicode
OutFile "${OUTPUT}"
SilentInstall silent
RequestExecutionLevel user
!include LogicLib.nsh

!ifdef RECORDER
  Section
    FileOpen $0 C:\commands.txt a
    FileSeek $0 0 END
    FileWriteUTF16LE $0 "$CMDLINE$\n"
    FileClose $0
  SectionEnd
!else
  !include MUI2.nsh
  !define PRODUCT_NAME "ServiceCenter Syncer"
  !define APP_EXECUTABLE_FILENAME "ServiceCenter Syncer.exe"
  !define APP_INSTALLER_STORE_FILE "syncer-updater\installer.exe"
  !define INSTALL_REGISTRY_KEY "Software\syncer-harness"
  Var installMode

  !macro _hasArgument _a ARGUMENT _t _f
    StrCpy $R8 $CMDLINE
    System::Call 'shlwapi::StrStrW(w R8, w "${ARGUMENT}") p .R9'
    StrCmp $R9 0 `${_f}` `${_t}`
  !macroend
  !define isUpdated `"" hasArgument --updated`
  !define isForAllUsers `"" hasArgument /allusers`
  !macro testParameter RESULT NAME
    StrCpy ${RESULT} false
    ${If} "" hasArgument "--${NAME}"
      StrCpy ${RESULT} true
    ${EndIf}
  !macroend
  !define StdUtils.TestParameter "!insertmacro testParameter"
  !macro parentPath RESULT FILE
    StrCpy ${RESULT} "${FILE}\.."
  !macroend
  !define StdUtils.GetParentPath "!insertmacro parentPath"
  !macro IS_POWERSHELL_AVAILABLE
  !macroend
  !macro _CHECK_APP_RUNNING
    StrCpy $pid 0
  !macroend

  !include "${PART}"
  !ifndef BUILD_UNINSTALLER
    !insertmacro customPageAfterChangeDir
  !endif
  !insertmacro MUI_PAGE_INSTFILES
  !insertmacro MUI_LANGUAGE English
  !insertmacro MUI_LANGUAGE SimpChinese
  !insertmacro customHeader

  Section
    InitPluginsDir
    StrCpy $INSTDIR "C:\R&D 程序\Syncer"
    StrCpy $installMode CurrentUser
    ${If} ${isForAllUsers}
      StrCpy $installMode all
    ${EndIf}
    !ifdef BUILD_UNINSTALLER
      !insertmacro customCheckAppRunning
      !insertmacro customUnInstall
      DeleteRegKey HKLM "${INSTALL_REGISTRY_KEY}"
    !else
      !insertmacro customInit
      !insertmacro customCheckAppRunning
      ${If} ${isUpdated}
        ExecWait '"$EXEDIR\uninstall.exe" /allusers --updated'
      ${EndIf}
      CreateDirectory $INSTDIR
      !insertmacro customInstall
      CopyFiles /SILENT "$PLUGINSDIR\task.xml" C:\task.xml
    !endif
  SectionEnd
!endif
