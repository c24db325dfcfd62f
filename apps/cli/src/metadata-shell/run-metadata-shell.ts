import { createInterface } from 'node:readline'
import { type MetadataImage, StoredMetadata, StoredMetadataError } from '@ottla/broker/inspect'
import { NodeDisk } from '@ottla/platform/node'
import { exitCode } from '../exit-code.ts'
import { type OutputFormat, printData } from '../output/format.ts'
import { InputError } from '../report.ts'
import { version } from '../version.ts'
import { entryRows } from '@ottla/log-tools/shell'
import { metadataTree } from '@ottla/log-tools/shell'
import { type Folder, folder, leaf } from '@ottla/log-tools/shell'
import { MetadataShell, type Output } from '@ottla/log-tools/shell'
import { wordsOf } from '@ottla/log-tools/shell'

export interface MetadataShellFlags {
  readonly snapshot: string
  readonly output: OutputFormat
}

/** `ottla metadata-shell`: one command, or, without any, as many as the user types. */
export async function runMetadataShell(
  { snapshot, output }: MetadataShellFlags,
  words: readonly string[],
): Promise<void> {
  const stored = new StoredMetadata(new NodeDisk(), snapshot)
  const shell = new MetadataShell(rootOf(await read(stored)))
  if (output !== 'table') return printData(entryRows(shell, words, terminal), output)
  if (words.length > 0) {
    const lines: string[] = []
    shell.run(words, { ...terminal, out: (text) => void lines.push(text) }, false)
    if (lines.length > 0) process.stdout.write(`${lines.join('\n')}\n`)
    return
  }
  await converse(shell, stored)
}

const terminal: Output = {
  out: (text) => void process.stdout.write(`${text}\n`),
  error(text) {
    process.stderr.write(`${text}\n`)
    process.exitCode = exitCode.failed
  },
}

async function converse(shell: MetadataShell, stored: StoredMetadata): Promise<void> {
  const isTerminal = process.stdin.isTTY === true && process.stdout.isTTY === true
  const lines = createInterface({
    input: process.stdin,
    ...(isTerminal && {
      output: process.stdout,
      prompt: '>> ',
      completer: (line: string) => [shell.completions(line), line],
    }),
  })
  if (isTerminal) terminal.out("The metadata as folders and files. 'help' says what can be done with them.")
  lines.prompt()
  for await (const line of lines) {
    const words = wordsOf(line)
    if (words.length > 0) {
      shell.history.push(line.trim())
      // The log of a node that runs goes on meanwhile.
      shell.root = rootOf(await read(stored))
      shell.run(words, terminal, true)
    }
    if (shell.isOver) break
    lines.prompt()
  }
  lines.close()
  // At a terminal the user has seen what went wrong.
  if (isTerminal) process.exitCode = exitCode.done
}

async function read(stored: StoredMetadata): Promise<MetadataImage> {
  try {
    return await stored.image()
  } catch (error) {
    if (error instanceof StoredMetadataError) throw new InputError(error.message, { cause: error })
    throw error
  }
}

function rootOf(image: MetadataImage): Folder {
  return folder([
    ['image', () => metadataTree(image)],
    ['local', () => folder([['version', () => leaf(version)]])],
  ])
}
