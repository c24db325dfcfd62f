import { createInterface } from 'node:readline'
import { exitCode } from '@ottla/app-kit/exit-code'
import { version } from '@ottla/app-kit/version'
import { entryRows, MetadataShell, metadataReader, type ShellOutput, splitWords } from '@ottla/log-tools/shell'
import { NodeDisk } from '@ottla/platform/node'
import { type OutputFormat, printData } from '../output/format.ts'
import { printable } from '../output/printable.ts'
import { forLineEditing } from '../output/terminal-guard.ts'

export interface MetadataShellFlags {
  readonly snapshot: string
  readonly output: OutputFormat
}

/** Runs `ottla metadata-shell`: one command if given, otherwise an interactive session. */
export async function runMetadataShell(
  { snapshot, output }: MetadataShellFlags,
  words: readonly string[],
): Promise<void> {
  const read = metadataReader(new NodeDisk(), snapshot, version)
  const shell = new MetadataShell(await read())
  if (output !== 'table') return printData(entryRows(shell, words, terminal), output)
  if (words.length > 0) {
    const lines: string[] = []
    shell.run(words, { ...terminal, out: (text) => void lines.push(text) }, false)
    if (lines.length > 0) process.stdout.write(`${lines.join('\n')}\n`)
    return
  }
  await runInteractive(shell, read)
}

const terminal: ShellOutput = {
  out: (text) => void process.stdout.write(`${text}\n`),
  error(text) {
    process.stderr.write(`${text}\n`)
    process.exitCode = exitCode.failed
  },
}

async function runInteractive(shell: MetadataShell, read: ReturnType<typeof metadataReader>): Promise<void> {
  const isTerminal = process.stdin.isTTY === true && process.stdout.isTTY === true
  const lines = createInterface({
    input: process.stdin,
    ...(isTerminal && {
      output: forLineEditing(process.stdout),
      prompt: '>> ',
      completer: (line: string) => [shell.completions(line).map(printable), line],
    }),
  })
  // The input can end while its lines still wait, and Node.js 24 rejects a prompt after that.
  let isOpen = true
  lines.once('close', () => {
    isOpen = false
  })
  if (isTerminal) terminal.out("Browse the metadata as directories and files. Type 'help' for the commands.")
  lines.prompt()
  for await (const line of lines) {
    const words = splitWords(line)
    if (words.length > 0) {
      shell.history.push(line.trim())
      // Rereads the log before each command, because a running node keeps appending to it.
      shell.root = await read()
      shell.run(words, terminal, true)
    }
    if (shell.isOver) break
    if (isOpen) lines.prompt()
  }
  lines.close()
  // An interactive user has already seen any errors, so they do not affect the exit code.
  if (isTerminal) process.exitCode = exitCode.done
}
