//! Starts the user's browser.

use std::process::{Command, Stdio};
use std::time::Duration;
use std::{env, io, thread};

/// The time to wait for a browser that fails at once. One that works may not return until it is closed.
const BROWSER_TIME: Duration = Duration::from_millis(500);

/// `BROWSER` may list several commands, with `%s` for the address, as for man(1). The first one counts.
pub(crate) fn open(url: &str) -> io::Result<()> {
    let system = if cfg!(windows) {
        "rundll32 url.dll,FileProtocolHandler"
    } else if cfg!(target_os = "macos") {
        "open"
    } else {
        "xdg-open"
    };
    let chosen = env::var_os("BROWSER").and_then(|list| env::split_paths(&list).next());
    let chosen = chosen.filter(|it| !it.as_os_str().is_empty()).unwrap_or_else(|| system.into());
    let line = chosen.to_string_lossy();
    let mut words: Vec<_> =
        if chosen.is_file() { vec![&*line] } else { line.split_whitespace().collect() };
    words.extend((!line.contains("%s")).then_some("%s"));
    let named = |error: io::Error| io::Error::other(format!("`{}`: {error}", words[0]));
    let mut child = detached(Command::new(words[0]))
        .args(words[1..].iter().map(|word| word.replace("%s", url)))
        .spawn()
        .map_err(named)?;
    for _ in 0..10 {
        match child.try_wait()? {
            Some(status) if status.success() => break,
            Some(status) => return Err(named(io::Error::other(status.to_string()))),
            None => thread::sleep(BROWSER_TIME / 10),
        }
    }
    Ok(())
}

/// Keeps a process from the terminal and its Ctrl-C.
pub(crate) fn detached(mut command: Command) -> Command {
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    #[cfg(unix)]
    std::os::unix::process::CommandExt::process_group(&mut command, 0);
    #[cfg(windows)]
    {
        // See "Process Creation Flags" in the Win32 documentation.
        const CREATE_NO_WINDOW: u32 = 0x0800_0000;
        std::os::windows::process::CommandExt::creation_flags(&mut command, CREATE_NO_WINDOW);
    }
    command
}
