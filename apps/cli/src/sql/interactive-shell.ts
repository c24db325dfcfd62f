import { createInterface } from 'node:readline'
import { spliceAll } from '@ottla/platform'
import { isComplete } from '@ottla/sql'
import { SqlConnectionError, SqlServerError } from '@ottla/sql-client'
import { explain } from '../errors/report.ts'
import { forLineEditing } from '../output/terminal-guard.ts'
import { HISTORY_SIZE, ShellHistory } from './shell-history.ts'
import { SqlCompleter } from './sql-completer.ts'
import type { SqlSession } from './sql-session.ts'
import { tell } from './statement-output.ts'

const HELP = `A statement ends with a semicolon, and may have several lines.
  SHOW STREAMS;  SHOW TABLES;  SHOW TOPICS;  SHOW QUERIES;  SHOW FUNCTIONS;  DESCRIBE name;
  SELECT * FROM name EMIT CHANGES;       follows new records
  SET 'auto.offset.reset'='earliest';    makes later queries read from the beginning
  DEFINE name='value';                   sets a variable
  RUN SCRIPT 'file.sql';                 runs a file
Tab completes a word. Ctrl-C ends a query or discards the input. Ctrl-D or exit leaves the shell.`

/** Reads statements from the terminal and runs them, until the user leaves. */
export async function runShell(session: SqlSession): Promise<void> {
  const completer = new SqlCompleter()
  await completer.refresh(session.client)
  tell(`Connected to ${session.client.url}. Type help for help.`)
  const history = new ShellHistory()
  const recalled = [...history.entries]
  /** The lines of the unfinished statement. */
  const lines: string[] = []
  /** The lines that were typed or pasted while a statement ran. */
  const queue: string[] = []
  let running: AbortController | undefined
  let isClosed = false
  let wake = () => {}
  const terminal = createInterface({
    input: process.stdin,
    output: forLineEditing(process.stdout.isTTY ? process.stdout : process.stderr),
    history: recalled,
    historySize: HISTORY_SIZE,
    completer: (line: string) => completer.complete([...lines, line].join('\n')),
  })
  const prompt = () => {
    terminal.setPrompt(lines.length === 0 ? 'sql> ' : '  -> ')
    terminal.prompt(true)
  }
  terminal.on('line', (line) => {
    queue.push(line)
    wake()
  })
  terminal.on('close', () => {
    isClosed = true
    running?.abort()
    wake()
  })
  terminal.on('SIGINT', () => {
    queue.length = 0
    lines.length = 0
    if (running !== undefined) return running.abort()
    terminal.write(null, { ctrl: true, name: 'e' })
    terminal.write(null, { ctrl: true, name: 'u' })
    tell('^C')
    prompt()
  })

  while (!isClosed) {
    const line = queue.shift()
    if (line === undefined) {
      prompt()
      await new Promise<void>((resolve) => {
        wake = resolve
      })
      continue
    }
    const word = lines.length === 0 ? line.trim().replace(/;$/, '').toLowerCase() : undefined
    if (word === 'exit' || word === 'quit') break
    if (word === 'help') tell(HELP)
    if (word === 'help' || word === '') continue
    lines.push(line)
    const text = lines.join('\n')
    if (!isComplete(text)) continue
    history.add(lines.splice(0))
    spliceAll(recalled, 0, recalled.length, history.entries)
    running = new AbortController()
    try {
      await session.run(text, running.signal)
      if (/\b(CREATE|DROP|ALTER|RUN)\b/i.test(text)) await completer.refresh(session.client)
    } catch (error) {
      const isExpected = error instanceof SqlConnectionError || error instanceof SqlServerError
      tell(running.signal.aborted ? 'Cancelled.' : `Error: ${isExpected ? error.message : explain(error).text}`)
    }
    running = undefined
  }
  terminal.close()
}
