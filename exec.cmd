@rem "npm start" begins with the POSIX shell's exec, which Windows lacks. cmd.exe finds this file in its place.
@%*
