; Protects what an installation for all users shares. Every user may create files and folders in %ProgramData%, and
; remains their owner, so nothing that is already there is used unless an administrator or the daemon owns it.

!define syncerAdministrators "O:BAD:PAI(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)"
; LocalService may modify the data, but not its ACL, and cannot delete the policy.
!define syncerDataSddl "${syncerAdministrators}(A;OICI;0x1301bf;;;LS)"
!define syncerPolicySddl "O:BAD:PAI(A;;FA;;;SY)(A;;FA;;;BA)(A;;FR;;;BU)"
; As in Program Files. Chromium's sandbox needs the last two, which stand for app containers.
!define syncerProgramSddl "${syncerAdministrators}(A;OICI;0x1200a9;;;BU)(A;OICI;0x1200a9;;;AC)(A;OICI;0x1200a9;;;S-1-15-2-2)"

; Replaces the owner and the ACL. $0 is 0 on success. Overwrites $0 to $4.
!macro syncerSetSecurity FILE SDDL
  StrCpy $4 "${FILE}"
  StrCpy $0 "${SDDL}"
  System::Call 'advapi32::ConvertStringSecurityDescriptorToSecurityDescriptorW(w r0, i 1, *p .r1, p 0) i .r0'
  ${If} $0 = 0
    StrCpy $0 1
  ${Else}
    System::Call 'advapi32::GetSecurityDescriptorOwner(p r1, *p .r2, *i)'
    System::Call 'advapi32::GetSecurityDescriptorDacl(p r1, *i, *p .r3, *i)'
    ; OWNER, DACL and PROTECTED_DACL_SECURITY_INFORMATION.
    System::Call 'advapi32::SetNamedSecurityInfoW(w r4, i 1, i 0x80000005, p r2, p 0, p r3, p 0) i .r0'
    System::Call 'kernel32::LocalFree(p r1)'
  ${EndIf}
!macroend

; $0 is 1 if the owner is Administrators, SYSTEM, LocalService or the installing administrator. A link is never trusted,
; because the owner may be that of its target. Overwrites $0 to $4.
!macro syncerIsTrusted FILE
  StrCpy $4 "${FILE}"
  StrCpy $0 0
  System::Call 'kernel32::GetFileAttributesW(w r4) i .r1'
  IntOp $1 $1 & 0x400 ; FILE_ATTRIBUTE_REPARSE_POINT, which is also set in the result for a missing file.
  ${If} $1 = 0
    System::Call 'advapi32::GetNamedSecurityInfoW(w r4, i 1, i 1, *p .r3, p 0, p 0, p 0, *p .r2) i .r1'
  ${EndIf}
  ${If} $1 = 0
    System::Call 'advapi32::ConvertSidToStringSidW(p r3, *w .r3)'
    System::Call 'kernel32::LocalFree(p r2)'
    ${If} $3 == "S-1-5-32-544"
    ${OrIf} $3 == "S-1-5-18"
    ${OrIf} $3 == "S-1-5-19"
    ${OrIf} $3 == $syncerOwnSid
      StrCpy $0 1
    ${EndIf}
  ${EndIf}
!macroend

!macro syncerSetAsideUntrusted FILE
  !insertmacro syncerIsTrusted "${FILE}"
  System::Call 'kernel32::GetFileAttributesW(w r4) i .r1'
  ${If} $0 <> 1
  ${AndIf} $1 <> -1 ; It exists.
    System::Call 'kernel32::GetTickCount() i .r1'
    ClearErrors
    Rename $4 "$4.$1.untrusted"
    ${If} ${Errors}
      StrCpy $syncerIsProtected 0
    ${Else}
      StrCpy $syncerSetAside "$4.$1.untrusted"
    ${EndIf}
  ${EndIf}
!macroend

!macro syncerReadOwnSid
  System::Call 'advapi32::OpenProcessToken(p -1, i 8, *p .r0)' ; TOKEN_QUERY
  System::Alloc 256
  Pop $1
  System::Call 'advapi32::GetTokenInformation(p r0, i 1, p r1, i 256, *i)' ; TokenUser
  System::Call '*$1(p .r2)'
  System::Call 'advapi32::ConvertSidToStringSidW(p r2, *w .r3)'
  StrCpy $syncerOwnSid $3
  System::Free $1
  System::Call 'kernel32::CloseHandle(p r0)'
!macroend

; Leaves $syncerIsProtected at 0 if the directory must not be used.
!macro syncerProtectData
  StrCpy $syncerIsProtected 1
  !insertmacro syncerReadOwnSid

  ; The operator directory is created last, so it shows that an installer has been through this before.
  !insertmacro syncerIsTrusted $syncerData
  ${If} $0 = 1
    !insertmacro syncerIsTrusted "$syncerData\operators"
  ${EndIf}
  StrCpy $7 $0

  ; The directory of a service that is in use holds the site's identity, so only its entries are examined.
  ${If} $7 <> 1
  ${AndIf} $syncerHadService != 1
    !insertmacro syncerSetAsideUntrusted $syncerData
  ${EndIf}

  ${If} $syncerIsProtected = 1
    CreateDirectory $syncerData
    !insertmacro syncerSetSecurity $syncerData "${syncerDataSddl}"
    ${If} $0 <> 0
      StrCpy $syncerIsProtected 0
    ${ElseIf} $7 <> 1
      FindFirst $5 $6 "$syncerData\*"
      ${DoWhile} $6 != ""
        StrCpy $0 $6 "" -10
        ${If} $6 != "."
        ${AndIf} $6 != ".."
        ${AndIf} $0 != ".untrusted"
          !insertmacro syncerSetAsideUntrusted "$syncerData\$6"
        ${EndIf}
        FindNext $5 $6
      ${Loop}
      FindClose $5
    ${EndIf}
  ${EndIf}

  ${If} $syncerIsProtected = 1
    ; The policy must exist now: a file that is created later inherits the directory's ACL, and users could not read it.
    SetOverwrite off
    File "/oname=$syncerData\desktop.yaml" "${PROJECT_DIR}\build\package\windows\desktop.yaml"
    SetOverwrite on
    !insertmacro syncerSetSecurity "$syncerData\desktop.yaml" "${syncerPolicySddl}"
    CreateDirectory "$syncerData\operators"
  ${EndIf}
!macroend

; The service and every user's PATH point into the program's folder, which all users could change in, say, C:\Syncer.
!macro syncerProtectProgram
  StrLen $0 "$PROGRAMFILES64\"
  StrCpy $0 $INSTDIR $0
  ${If} $0 != "$PROGRAMFILES64\"
    !insertmacro syncerSetSecurity $INSTDIR "${syncerProgramSddl}"
    ${If} $0 <> 0
      !insertmacro syncerReportFailure "ACL: $INSTDIR"
    ${EndIf}
  ${EndIf}
!macroend

; Makes the user of this session an operator. The installer itself may run as another account, after the elevation
; prompt. A deployment tool has no such user.
!macro syncerAllowSessionUser
  StrCpy $1 ""
  System::Call 'wtsapi32::WTSQuerySessionInformationW(p 0, i -1, i 5, *w .r1, *i) i .r0' ; WTSUserName
  ${If} $0 <> 0
  ${AndIf} $1 != ""
    System::Call 'wtsapi32::WTSQuerySessionInformationW(p 0, i -1, i 7, *w .r2, *i)' ; WTSDomainName
    !insertmacro syncerRunOrReport icacls '"$syncerData\operators" /grant "$2\$1:(OI)(CI)RX"'
  ${EndIf}
!macroend
