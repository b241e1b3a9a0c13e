@echo off
rem Runs the sample application (a gateway and two services) on this machine until Ctrl-C. Requires only a JDK 17 or later.
setlocal DisableDelayedExpansion
set "jdk_bin="
if defined JAVA_HOME set "jdk_bin=%JAVA_HOME%\bin\"
"%jdk_bin%javac.exe" --release 17 -version >nul 2>&1
if errorlevel 1 (
    echo demo: no JDK 17 or later found; install one, or set JAVA_HOME 1>&2
    exit /b 1
)

cd /d "%~dp0"
"%jdk_bin%java.exe" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC sample-app\src\demo\java\Demo.java %*
exit /b %errorlevel%
