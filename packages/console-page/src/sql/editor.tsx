import type { EditorView } from '@codemirror/view'
import type { ResultOf } from '@ottla/console/api'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { go, here, param } from '../address.ts'
import { Problem } from '../parts/layout.tsx'
import { read } from '../server.ts'
import { state } from '../state.ts'
import { Results } from './results.tsx'
import { useRun } from './use-run.ts'

/** A longer text is not put into the URL, because servers limit the length of a request line. */
const LINKED_LENGTH_MAX = 2_000
const LENGTH_MAX = 100_000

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
  const host = useRef<HTMLDivElement>(null)
  const view = useRef<EditorView | undefined>(undefined)
  const sources = useRef<ResultOf<'sql-sources'>>([])
  const [problem, setProblem] = useState<string>()
  const [hasNames, setHasNames] = useState(true)
  const [isFromStart, setFromStart] = useState(param('from') !== 'latest')
  useLayoutEffect(() => {
    draft = param('text') || draft
    import('./code-editor.ts').then(
      ({ mountCodeEditor }) => {
        if (host.current === null) return
        view.current = mountCodeEditor(host.current, {
          text: draft,
          sources: () => sources.current,
          onChange: (text) => {
            draft = text
          },
          onRun: () => host.current!.closest('form')!.requestSubmit(),
        })
      },
      () => setProblem('The editor could not be loaded. Reload the page.'),
    )
    return () => view.current?.destroy()
  }, [])
  useLayoutEffect(() => {
    read('sql-sources', {}).then(
      (found) => {
        sources.current = found
        setHasNames(true)
      },
      () => setHasNames(false),
    )
  }, [state.changes])
  const fault = run && locate(run.text, run.error)
  useLayoutEffect(() => {
    if (fault === undefined || view.current?.state.doc.toString() !== run?.text) return
    view.current!.focus()
    view.current!.dispatch({
      selection: { anchor: fault.offset, head: fault.offset + fault.word.length },
      scrollIntoView: true,
    })
  }, [run])
  const submit = (event: Event) => {
    event.preventDefault()
    const text = draft
    if (text.trim() === '' || run?.isChanging) return
    setProblem(text.length > LENGTH_MAX ? `The text has more than ${LENGTH_MAX} characters.` : undefined)
    if (text.length > LENGTH_MAX) return
    // Statements that may contain passwords or records stay out of the browser's history.
    const isLinked = encodeURIComponent(text).length <= LINKED_LENGTH_MAX && !/\b(CONNECTOR|VALUES)\b/i.test(text)
    go(here({ text: isLinked && text, from: !isFromStart && 'latest' }), 'replace')
    start(text, isFromStart)
  }
  return (
    <>
      <form class="sql-editor" onSubmit={submit}>
        <div ref={host} class="sql-text" />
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
          {!hasNames && <span class="faint">The names of streams and tables could not be loaded for completion.</span>}
        </div>
      </form>
      <Problem text={problem ?? run?.error} />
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
