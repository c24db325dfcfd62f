import { Command } from 'commander'
import { candidatesFor } from '../completion/candidates.ts'
import { completionScripts } from '../completion/scripts.ts'

/** `ottla completion bash|zsh|fish`, and the `words` subcommand that the completion scripts call. */
export function completionCommand(): Command {
  const completion = new Command('completion').description(
    'Print a shell script that completes commands, flags, topics, groups and brokers.',
  )
  for (const [shell, script] of Object.entries(completionScripts)) {
    const use = shell === 'fish' ? 'ottla completion fish | source' : `eval "$(ottla completion ${shell})"`
    completion
      .command(shell)
      .description(`Print the completion script for ${shell}. Load it in the shell's startup file with: ${use}`)
      .action(() => void process.stdout.write(script))
  }
  completion
    .command('words')
    .description('Print completions for the last of the given words. Used by the completion scripts.')
    .argument('[words...]', 'the words after ottla on the command line; put -- before them')
    .action(async (words: string[]) => {
      process.stdout.write((await candidatesFor(completion.parent!, words)).map((line) => `${line}\n`).join(''))
    })
  return completion
}
