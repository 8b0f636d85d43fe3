; Adds a folder to the PATH, and removes it. NSIS truncates its strings (1,024 characters by default), so the value is
; only ever held in a buffer, with a semicolon at each end. Both macros overwrite $0 to $8.

; The predefined handles, signed, so that they are also right as 64-bit pointers.
!define syncerHKCU -2147483647
!define syncerHKLM -2147483646
!define syncerMachineEnvironment "SYSTEM\CurrentControlSet\Control\Session Manager\Environment"

; $0: the key; $1: the buffer, or 0 if the value cannot be read; $2: ";FOLDER;"; $3: where that is in the buffer, or 0.
!macro syncerOpenPath FOLDER
  StrCpy $1 0
  StrCpy $2 ";${FOLDER};"
  ${If} $installMode == "all"
    System::Call 'advapi32::RegOpenKeyExW(p ${syncerHKLM}, w "${syncerMachineEnvironment}", i 0, i 3, *p .r0) i .r4'
  ${Else}
    System::Call 'advapi32::RegOpenKeyExW(p ${syncerHKCU}, w "Environment", i 0, i 3, *p .r0) i .r4'
  ${EndIf}
  ${If} $4 = 0
    System::Call 'advapi32::RegQueryValueExW(p r0, w "Path", p 0, p 0, p 0, *i 0 r5) i .r4'
    ${If} $4 = 0
    ${OrIf} $4 = 2 ; ERROR_FILE_NOT_FOUND: a user need not have a PATH.
      IntOp $6 ${NSIS_MAX_STRLEN} * 4
      IntOp $6 $6 + $5
      System::Alloc $6
      Pop $1
      System::Call 'kernel32::lstrcpyW(p r1, w ";")'
      ${If} $4 = 0
        IntPtrOp $6 $1 + 2
        System::Call 'advapi32::RegQueryValueExW(p r0, w "Path", p 0, p 0, p r6, *i r5) i .r4'
        System::Call 'kernel32::lstrlenW(p r6) i .r5'
        ${If} $4 <> 0
          System::Free $1
          StrCpy $1 0
        ${ElseIf} $5 > 0
          System::Call 'kernel32::lstrcatW(p r1, w ";")'
        ${EndIf}
      ${EndIf}
    ${EndIf}
  ${EndIf}
  StrCpy $3 0
  ${If} $1 != 0
    System::Call 'shlwapi::StrStrIW(p r1, w r2) p .r3'
  ${EndIf}
!macroend

; Writes the buffer without its outer semicolons, and tells Explorer, so that new terminals get the change.
!macro syncerWritePath
  System::Call 'kernel32::lstrlenW(p r1) i .r5'
  ${If} $5 = 1
    System::Call 'advapi32::RegDeleteValueW(p r0, w "Path")'
  ${Else}
    IntOp $5 $5 - 1
    IntOp $5 $5 * 2
    IntPtrOp $6 $1 + $5
    System::Call '*$6(&i2 0)'
    IntPtrOp $6 $1 + 2
    System::Call 'advapi32::RegSetValueExW(p r0, w "Path", i 0, i 2, p r6, i r5)' ; REG_EXPAND_SZ
  ${EndIf}
  SendMessage ${HWND_BROADCAST} ${WM_SETTINGCHANGE} 0 "STR:Environment" /TIMEOUT=2000
!macroend

!macro syncerClosePath
  System::Free $1
  System::Call 'advapi32::RegCloseKey(p r0)'
!macroend

!macro syncerAddToPath FOLDER
  !insertmacro syncerOpenPath "${FOLDER}"
  ${If} $1 == 0
    !insertmacro syncerReportFailure "PATH"
  ${ElseIf} $3 == 0
    StrCpy $7 $2 "" 1
    System::Call 'kernel32::lstrcatW(p r1, w r7)'
    !insertmacro syncerWritePath
  ${EndIf}
  !insertmacro syncerClosePath
!macroend

!macro syncerRemoveFromPath FOLDER
  !insertmacro syncerOpenPath "${FOLDER}"
  ${If} $3 != 0
    ; Moves the rest, from the entry's closing semicolon to the terminator, over the entry.
    StrLen $7 $2
    IntOp $7 $7 - 1
    IntOp $7 $7 * 2
    IntPtrOp $7 $3 + $7
    System::Call 'kernel32::lstrlenW(p r7) i .r8'
    IntOp $8 $8 + 1
    IntOp $8 $8 * 2
    System::Call 'kernel32::RtlMoveMemory(p r3, p r7, p r8)'
    !insertmacro syncerWritePath
  ${EndIf}
  !insertmacro syncerClosePath
!macroend
