# Completion for strata in PowerShell.
Register-ArgumentCompleter -Native -CommandName strata -ScriptBlock {
    param($word, $command, $cursor)
    $length = $cursor - $command.Extent.StartOffset
    $env:STRATA_COMPLETE = $command.Extent.Text.PadRight($length).Substring(0, $length)
    try { $entries = strata completions powershell 2>$null } finally { $env:STRATA_COMPLETE = $null }
    foreach ($entry in $entries) {
        $value, $help = $entry -split "`t", 2
        $text = $value
        if ($value -notmatch '^[\w./:=\\~-]+$') {
            $text = "'" + [Management.Automation.Language.CodeGeneration]::EscapeSingleQuotedStringContent($value) + "'"
        }
        if (-not $help) { $help = $value }
        [Management.Automation.CompletionResult]::new($text, $value, 'ParameterValue', $help)
    }
}
