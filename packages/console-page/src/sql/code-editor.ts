import { acceptCompletion, autocompletion, type Completion, ifNotIn } from '@codemirror/autocomplete'
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands'
import { keywordCompletionSource, SQLDialect } from '@codemirror/lang-sql'
import { bracketMatching, HighlightStyle, syntaxHighlighting } from '@codemirror/language'
import { EditorView, highlightSpecialChars, keymap, placeholder } from '@codemirror/view'
import { tags } from '@lezer/highlight'
import type { ResultOf } from '@ottla/console/api'

export interface CodeEditorOptions {
  readonly text: string
  readonly sources: () => ResultOf<'sql-sources'>
  readonly onChange: (text: string) => void
  readonly onRun: () => void
}

const words = (text: string) => text.split(/\s+/).join(' ')

const dialect = SQLDialect.define({
  identifierQuotes: '`"',
  keywords:
    words(`add advance all alter and as assert beginning between by case cast changes column connector connectors create
    day days define delete describe distinct drop else emit end escape exists explain extended final from full function functions
    grace group having header headers hopping hour hours if in inner insert into is join key left like limit list milliseconds
    minute minutes not on or outer partition pause period primary print properties queries replace resume retention right
    second seconds select session set show sink size source stream streams table tables terminate then topic topics tumbling
    type types undefine unset values variables when where window with within`),
  types: 'array bigint boolean bytes date decimal double int integer map string struct time timestamp varchar',
  builtin:
    words(`kafka_topic key_format value_format partitions replicas rowtime rowpartition rowoffset windowstart windowend
    avg coalesce collect_list collect_set concat count count_distinct earliest_by_offset explode extractjsonfield
    format_timestamp ifnull latest_by_offset lcase max min round substring sum topk ucase`),
})

const colors = HighlightStyle.define([
  { tag: tags.keyword, color: 'var(--violet)' },
  { tag: [tags.typeName, tags.standard(tags.name)], color: 'var(--blue)' },
  { tag: tags.string, color: 'var(--accent)' },
  { tag: [tags.number, tags.bool, tags.null], color: 'var(--amber)' },
  { tag: tags.comment, color: 'var(--faint)' },
])

const theme = EditorView.theme({
  '&.cm-focused': { outline: '2px solid var(--accent)', borderRadius: '5px' },
  '.cm-scroller': { font: '12px / 1.5 var(--mono)', fontVariantLigatures: 'none', maxHeight: '60vh' },
  '.cm-content': { minHeight: '150px', padding: '6px 4px', caretColor: 'var(--text)' },
  '.cm-placeholder': { color: 'var(--faint)' },
  '.cm-tooltip': { background: 'var(--panel)', border: '1px solid var(--edge)' },
  '.cm-tooltip-autocomplete ul li[aria-selected]': { background: 'var(--accent)', color: 'var(--page)' },
})

/**
 * Lists all streams and tables, and the columns of each one that `text` mentions. If it mentions none, lists all
 * columns.
 */
function listNames(sources: ResultOf<'sql-sources'>, text: string): Completion[] {
  const upper = text.toUpperCase()
  const named = sources.filter(({ name }) => upper.includes(name.toUpperCase()))
  return [...sources, ...(named.length > 0 ? named : sources).flatMap(({ columns }) => columns)].map(
    ({ name, type }) => {
      const isPlain =
        /^[A-Z_][A-Z\d_]*$/.test(name) && !` ${dialect.spec.keywords} `.includes(` ${name.toLowerCase()} `)
      return { label: name, detail: type, boost: 1, apply: isPlain ? name : `\`${name.replaceAll('`', '``')}\`` }
    },
  )
}

/** Chromium gives text that is typed over a selection an inline style, which violates the Content Security Policy. */
function replaceSelection(event: InputEvent, view: EditorView): boolean {
  // The editor's own selection can lag behind the browser's. Only Chromium's shadow roots have `getSelection`.
  const selection = (view.root as Partial<Document>).getSelection?.()
  const range = selection?.rangeCount ? selection.getRangeAt(0) : undefined
  if (event.inputType !== 'insertText' || event.data === null || range === undefined || range.collapsed) return false
  const anchor = view.posAtDOM(range.startContainer, range.startOffset)
  view.dispatch({ selection: { anchor, head: view.posAtDOM(range.endContainer, range.endOffset) } })
  view.dispatch(view.state.replaceSelection(event.data), { userEvent: 'input.type', scrollIntoView: true })
  return true
}

/** Mounts CodeMirror in a shadow root, where it adopts style sheets. The Content Security Policy forbids its style element. */
export function mountCodeEditor(host: HTMLElement, { text, sources, onChange, onRun }: CodeEditorOptions): EditorView {
  const root = host.attachShadow({ mode: 'open' })
  const names = ifNotIn(['String', 'QuotedIdentifier', 'LineComment', 'BlockComment'], (context) => {
    const word = context.matchBefore(/\w+/)
    if (word === null && !context.explicit) return null
    return { from: word?.from ?? context.pos, options: listNames(sources(), context.state.doc.toString()) }
  })
  const run = () => {
    onRun()
    return true
  }
  return new EditorView({
    root,
    parent: root,
    doc: text,
    extensions: [
      keymap.of([
        { key: 'Mod-Enter', run },
        { key: 'Ctrl-Enter', run },
        { key: 'Tab', run: acceptCompletion },
        ...defaultKeymap,
        ...historyKeymap,
      ]),
      dialect,
      syntaxHighlighting(colors),
      autocompletion({ override: [names, keywordCompletionSource(dialect, true)], icons: false }),
      history(),
      bracketMatching(),
      highlightSpecialChars(),
      placeholder('SELECT * FROM orders EMIT CHANGES;'),
      theme,
      EditorView.domEventHandlers({ beforeinput: replaceSelection }),
      EditorView.lineWrapping,
      EditorView.contentAttributes.of({ 'aria-label': 'SQL statements' }),
      EditorView.updateListener.of(({ docChanged, state }) => docChanged && onChange(state.doc.toString())),
    ],
  })
}
