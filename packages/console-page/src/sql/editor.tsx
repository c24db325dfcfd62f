import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { go, here, param } from '../address.ts'
import { Problem } from '../parts/layout.tsx'
import { Results } from './results.tsx'
import { useRun } from './use-run.ts'

/** A longer text is not put into the URL, because servers limit the length of a request line. */
const LINKED_LENGTH_MAX = 2_000

/** The text of the editor, which is kept while the user looks at other pages. */
let draft = ''

/** Finds the position that an error message names. Lines and columns count from 1. */
function locate(text: string, error = '') {
  const [, line, column] = (/\bLine (\d+), column (\d+):/.exec(error) ?? []).map(Number)
  if (line === undefined || column === undefined) return undefined
  const lines = text.split('\n')
  const content = lines[line - 1]
  if (content === undefined) return undefined
  const before = content.slice(0, column - 1)
  const word = /^(\w+|.?)/u.exec(content.slice(before.length))?.[0] ?? ''
  const offset = lines.slice(0, line - 1).reduce((sum, { length }) => sum + length + 1, before.length)
  return { line, before, word, after: content.slice(before.length + word.length), offset }
}

export function Editor() {
  const { run, start, stop } = useRun()
  const area = useRef<HTMLTextAreaElement>(null)
  const [isFromStart, setFromStart] = useState(param('from') !== 'latest')
  useLayoutEffect(() => {
    draft = param('text') || draft
    area.current!.value = draft
  }, [])
  const fault = run && locate(run.text, run.error)
  useLayoutEffect(() => {
    if (fault === undefined || area.current!.value !== run?.text) return
    area.current!.focus()
    area.current!.setSelectionRange(fault.offset, fault.offset + fault.word.length)
  }, [run])
  const submit = (event: Event) => {
    event.preventDefault()
    const text = area.current!.value
    if (text.trim() === '' || run?.isChanging) return
    // Statements that may contain passwords or records stay out of the browser's history.
    const isLinked = encodeURIComponent(text).length <= LINKED_LENGTH_MAX && !/\b(CONNECTOR|VALUES)\b/i.test(text)
    go(here({ text: isLinked && text, from: !isFromStart && 'latest' }), 'replace')
    start(text, isFromStart)
  }
  return (
    <>
      <form class="sql-editor" onSubmit={submit}>
        <textarea
          ref={area}
          aria-label="SQL statements"
          rows={8}
          maxLength={100_000}
          spellcheck={false}
          placeholder="SELECT * FROM orders EMIT CHANGES;"
          onInput={({ currentTarget }) => {
            draft = currentTarget.value
          }}
          onKeyDown={(event) => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && submit(event)}
        />
        <div class="bar">
          <button type="submit" class="primary" disabled={run?.isChanging} title="Ctrl Enter">
            Run
          </button>
          <button type="button" disabled={!run?.isRunning || run.isChanging} onClick={stop}>
            Stop
          </button>
          <label class="check">
            <input type="checkbox" checked={isFromStart} onChange={() => setFromStart(!isFromStart)} />
            Read streams from the beginning
          </label>
        </div>
      </form>
      <Problem text={run?.error} />
      {fault && (
        <pre class="sql-fault">
          <span class="faint">{fault.line} | </span>
          {fault.before}
          <mark>{fault.word || ' '}</mark>
          {fault.after}
        </pre>
      )}
      {run && <Results run={run} />}
    </>
  )
}
