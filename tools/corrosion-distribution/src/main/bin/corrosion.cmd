@echo off
rem corrosion agent [--PROPERTY=VALUE...]  starts an agent in the current directory
rem corrosion COMMAND                      runs a command; 'corrosion --help' lists them
setlocal DisableDelayedExpansion
for %%d in ("%~dp0..") do set "_home=%%~fd"
set "_shared=%_home%\lib\launcher"

for %%j in (java.exe) do set "_java=%%~$PATH:j"
if defined JAVA_HOME set "_java=%JAVA_HOME%\bin\java.exe"
if not exist "%_java%" (
    echo corrosion: Java not found; install Java 17 or later, or set JAVA_HOME 1>&2
    exit /b 1
)
if "%~1"=="agent" goto agent

set "_level=error"
if defined CORROSION_LOG_LEVEL set "_level=%CORROSION_LOG_LEVEL%"
rem The class path also has the logger of the agent.
set "_log=-Dslf4j.provider=org.slf4j.simple.SimpleServiceProvider -Dslf4j.internal.verbosity=WARN -Dorg.slf4j.simpleLogger.defaultLogLevel=%_level%"
"%_java%" "@%_shared%\cli.options" %_log% -cp "%_home%\lib\cli\*;%_home%\lib\*" dev.corrosion.cli.CorrosionCommand %*
exit /b %errorlevel%

:agent
shift
if "%~1"=="-h" goto usage
if "%~1"=="--help" goto usage
if not "%~1"=="" goto agent
set _memory="@%_shared%\agent-memory.options"
if defined CORROSION_JAVA_OPTIONS set "_memory="
rem Only the whole list of arguments keeps its quotes and equals signs. The agent ignores the first word.
"%_java%" "@%_shared%\agent.options" %_memory% %CORROSION_JAVA_OPTIONS% -jar "%_home%\corrosion-agent.jar" %*
exit /b %errorlevel%

:usage
type "%_shared%\agent-usage.txt"
exit /b 0
