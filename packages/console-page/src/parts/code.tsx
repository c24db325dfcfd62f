import { diffLines } from 'diff'
import { useMemo } from 'preact/hooks'
import { indentedJson, jsonTokens } from './json-layout.ts'
import { protoTokens } from './proto-tokens.ts'

/** Code longer than this is shown without syntax highlighting, because each highlighted token needs a DOM element. */
const COLORED_MAX = 50_000
const DIFF_WITHIN_MS = 1_000

export function Code({ text, isJson, isProto }: { text: string; isJson?: boolean; isProto?: boolean }) {
  const content = useMemo(() => {
    if (!isJson && !isProto) return text
    if (text.length > COLORED_MAX) return isJson ? indentedJson(text) : text
    return (isJson ? jsonTokens : protoTokens)(text).map(({ text, kind }, index) => (
      <span key={index} class={kind}>
        {text}
      </span>
    ))
  }, [text, isJson, isProto])
  return <pre>{content}</pre>
}

export function Difference({ before, after }: { before: string; after: string }) {
  const parts = useMemo(() => diffLines(`${before}\n`, `${after}\n`, { timeout: DIFF_WITHIN_MS }), [before, after])
  if (parts === undefined) return <p class="empty">They differ too much to be compared line by line.</p>
  return (
    <pre class="difference">
      {parts.map(({ value, added, removed }, index) => {
        const Part = added ? 'ins' : removed ? 'del' : 'span'
        return <Part key={index}>{value.slice(0, -1).replace(/^/gm, added ? '+ ' : removed ? '− ' : '  ')}</Part>
      })}
    </pre>
  )
}
