# Settings of the desktop program that apply to every user of this machine, who then cannot change them.
# Edit this file in place as an administrator. A new file would not be readable by users.
#
# language: en
