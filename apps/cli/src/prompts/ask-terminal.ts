import { createInterface } from 'node:readline'
import { Writable } from 'node:stream'
import { InputError } from '../errors/user-errors.ts'
import { forLineEditing } from '../output/terminal-guard.ts'

/** Reads one line from the terminal. The prompt goes to standard error, so that standard output can be redirected. */
export function askTerminal(prompt: string, echo: 'shown' | 'hidden'): Promise<string> {
  const output =
    echo === 'shown' ? forLineEditing(process.stderr) : new Writable({ write: (_chunk, _encoding, done) => done() })
  // Echo is turned off before the prompt appears.
  const lines = createInterface({ input: process.stdin, output, terminal: true, historySize: 0 })
  process.stderr.write(prompt)
  return new Promise((resolve, reject) => {
    lines.once('close', () => {
      if (echo === 'hidden') process.stderr.write('\n')
      reject(new InputError('cancelled'))
    })
    lines.once('line', (line) => {
      resolve(line)
      lines.close()
    })
  })
}
