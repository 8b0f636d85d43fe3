; The macros that electron-builder's templates call by name. installer.ts puts texts and the other parts before them.

!include getProcessInfo.nsh
!include WinMessages.nsh
Var pid

; The uninstaller begins with its choice. Without these lines a welcome page follows it, and the program is called
; 'Uninstall' in every language.
!define removeDefaultUninstallWelcomePage
!define UNINSTALL_SECTION_NAME "${PRODUCT_NAME}"
!ifdef BUILD_UNINSTALLER
  SpaceTexts none
!endif

; Runs a tool of Windows, and leaves its exit code in $0. A bare name would be looked up beside the installer first.
!macro syncerRun TOOL ARGUMENTS
  nsExec::Exec `"$SYSDIR\${TOOL}.exe" ${ARGUMENTS}`
  Pop $0
!macroend

!macro syncerReportFailure STEP
  MessageBox MB_OK|MB_ICONEXCLAMATION `$(syncerStepFailed)$\n$\n${STEP}` /SD IDOK
  SetErrorLevel 3
!macroend

!macro syncerRunOrReport TOOL ARGUMENTS
  !insertmacro syncerRun ${TOOL} `${ARGUMENTS}`
  ${If} $0 != 0
    !insertmacro syncerReportFailure `${TOOL} ${ARGUMENTS}`
  ${EndIf}
!macroend

!macro syncerRemoveFirewallRules
  !insertmacro syncerRun netsh 'advfirewall firewall delete rule name="${syncerFirewallRule}"'
!macroend

; Installer and uninstaller look for programs that run from our folder. The service is stopped first, so that it says
; goodbye to other sites, and nobody is asked to close what has no window.
!macro customCheckAppRunning
  ${If} $installMode == "all"
  ${OrIf} ${isForAllUsers}
    nsExec::Exec '"$INSTDIR\resources\node\node.exe" "$INSTDIR\resources\daemon\index.js" system-service stop'
    Pop $0
    ; In case the installed program lacks that command, or has failed.
    !insertmacro syncerRun schtasks '/End /TN "${syncerTask}"'
  ${EndIf}
  !insertmacro IS_POWERSHELL_AVAILABLE
  !insertmacro _CHECK_APP_RUNNING
!macroend

!ifndef BUILD_UNINSTALLER
  !include nsDialogs.nsh
  !include WordFunc.nsh
  Var syncerServiceBox
  Var syncerServiceWanted
  Var syncerHadService
  Var syncerData
  Var syncerOwnSid
  Var syncerIsProtected
  Var syncerSetAside

  ; The earlier choice is read now, because the earlier uninstaller deletes it. --with-system makes the choice where no
  ; page is shown (/S /allusers).
  !macro customInit
    ReadRegDWORD $syncerHadService HKLM "${INSTALL_REGISTRY_KEY}" WithSystem
    StrCpy $syncerServiceWanted $syncerHadService
    ${StdUtils.TestParameter} $0 "with-system"
    ${If} $0 == "true"
      StrCpy $syncerServiceWanted 1
    ${EndIf}
  !macroend

  !macro customPageAfterChangeDir
    Page custom syncerServicePage syncerServiceLeave
    Function syncerServicePage
      ${If} $installMode != "all"
      ${OrIf} ${isUpdated}
        Abort
      ${EndIf}
      !insertmacro MUI_HEADER_TEXT "$(syncerServiceTitle)" ""
      nsDialogs::Create 1018
      Pop $0
      ${NSD_CreateLabel} 0 0 100% 36u "$(syncerServiceText)"
      Pop $0
      ${NSD_CreateCheckbox} 0 44u 100% 12u "$(syncerServiceBox)"
      Pop $syncerServiceBox
      ${NSD_SetState} $syncerServiceBox $syncerServiceWanted
      nsDialogs::Show
    FunctionEnd
    Function syncerServiceLeave
      ${NSD_GetState} $syncerServiceBox $syncerServiceWanted
    FunctionEnd
  !macroend

  !macro syncerAllowProgram PROGRAM
    !insertmacro syncerRunOrReport netsh 'advfirewall firewall add rule name="${syncerFirewallRule}" dir=in action=allow profile=domain,private program="$INSTDIR\${PROGRAM}"'
  !macroend

  ; The rules name programs, because the ports are settings. An update keeps them as an administrator has narrowed them.
  !macro syncerAddFirewallRules
    !insertmacro syncerRun netsh 'advfirewall firewall show rule name="${syncerFirewallRule}"'
    ${If} $0 != 0
    ${OrIfNot} ${isUpdated}
      !insertmacro syncerRemoveFirewallRules
      !insertmacro syncerAllowProgram "resources\node\node.exe"
      !insertmacro syncerAllowProgram "resources\etcd\etcd.exe"
    ${EndIf}
  !macroend

  !macro syncerRegisterService
    SetOverwrite off
    File "/oname=$syncerData\syncer.yaml" "${PROJECT_DIR}\build\package\windows\syncer.yaml"
    SetOverwrite on
    ${IfNot} ${isUpdated}
      !insertmacro syncerAllowSessionUser
    ${EndIf}
    ${WordReplace} "$INSTDIR" "&" "&amp;" "+" $1
    ${WordReplace} "$syncerData" "&" "&amp;" "+" $2
    FileOpen $0 "$PLUGINSDIR\task.xml" w
    !insertmacro syncerWriteTask $0 $1 $2
    FileClose $0
    ; Registering the task also starts it.
    !insertmacro syncerRunOrReport schtasks '/Create /F /TN "${syncerTask}" /XML "$PLUGINSDIR\task.xml"'
    WriteRegDWORD HKLM "${INSTALL_REGISTRY_KEY}" WithSystem 1
  !macroend

  !macro customInstall
    ; The templates keep a copy of the installer for differential updates, which we do not use.
    SetShellVarContext current
    Delete "$LOCALAPPDATA\${APP_INSTALLER_STORE_FILE}"
    ${StdUtils.GetParentPath} $0 "$LOCALAPPDATA\${APP_INSTALLER_STORE_FILE}"
    RMDir $0

    !insertmacro syncerAddToPath "$INSTDIR\resources\bin"
    ${If} $installMode == "all"
      SetShellVarContext all
      StrCpy $syncerData "$APPDATA\syncer"
      !insertmacro syncerProtectProgram
      !insertmacro syncerProtectData
      !insertmacro syncerAddFirewallRules
      ${If} $syncerIsProtected = 1
      ${AndIf} $syncerServiceWanted == 1
        !insertmacro syncerRegisterService
      ${Else}
        !insertmacro syncerRun schtasks '/Delete /F /TN "${syncerTask}"'
      ${EndIf}
      ${If} $syncerIsProtected <> 1
        !insertmacro syncerReportFailure "ACL: $syncerData"
      ${ElseIf} $syncerSetAside != ""
        MessageBox MB_OK|MB_ICONINFORMATION "$(syncerUntrusted)$\n$\n$syncerSetAside" /SD IDOK
      ${EndIf}
    ${EndIf}
  !macroend
!endif

; An installer that replaces this version decides about the task and the firewall itself.
!macro customUnInstall
  !insertmacro syncerRemoveFromPath "$INSTDIR\resources\bin"
  ${If} $installMode == "all"
  ${AndIfNot} ${isUpdated}
    !insertmacro syncerRun schtasks '/Delete /F /TN "${syncerTask}"'
    !insertmacro syncerRemoveFirewallRules
    ; With its first notification, Electron makes an entry of its own in the user's Start menu.
    SetShellVarContext current
    Delete "$SMPROGRAMS\${PRODUCT_NAME}.lnk"
    SetShellVarContext all
  ${EndIf}
!macroend

; A choice in the uninstaller, off at first: settings and state of this user, and of the service.
!macro customUnInstallSection
  Section /o "un.$(syncerRemoveData)"
    SetShellVarContext current
    RMDir /r "$APPDATA\ServiceCenter Syncer"
    RMDir /r "$LOCALAPPDATA\syncer"
    ${If} $installMode == "all"
      SetShellVarContext all
      RMDir /r "$APPDATA\syncer"
    ${EndIf}
  SectionEnd
!macroend
