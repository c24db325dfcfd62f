import type { ComponentChildren } from 'preact'
import { useEffect } from 'preact/hooks'
import { basePath, href, type Params, param, viewPath } from '../address.ts'
import type { Reading } from '../server.ts'
import { state } from '../state.ts'

export interface Parent {
  children?: ComponentChildren
}

/** The attributes of a box that may scroll. Keyboard users can scroll it only if it takes the focus. */
export const SCROLLABLE = { tabIndex: 0 } as const

export function Heading(props: Parent & { title: string; under?: [string, string]; note?: ComponentChildren }) {
  const { title, under, note, children } = props
  useEffect(() => {
    const cluster = state.session?.clusters.find((one) => one.basePath === basePath)
    document.title = [title, cluster?.name, 'Ottla'].filter(Boolean).join(' · ')
  }, [title])
  return (
    <header>
      {under && (
        <a class="under" href={href(under[1])}>
          {under[0]}
        </a>
      )}
      <h1>
        <bdi>{title}</bdi>
      </h1>
      <span class="faint">{note}</span>
      <div class="actions">{children}</div>
    </header>
  )
}

export function Section({ title, aside, children }: Parent & { title: string; aside?: ComponentChildren }) {
  return (
    <section aria-label={title}>
      <div class="bar">
        <h2>{title}</h2>
        <div class="actions">{aside}</div>
      </div>
      {children}
    </section>
  )
}

export function Problem({ text, isMild, children }: Parent & { text: string | undefined; isMild?: boolean }) {
  if (text === undefined) return null
  return (
    <p class={`problem ${isMild ? 'warn' : 'bad'}`} role={isMild ? 'status' : 'alert'}>
      {text} {children}
    </p>
  )
}

/**
 * Renders the result of an API request: the error of the last attempt, if any, and below it the data once it has
 * arrived.
 */
export function Loaded<T>({ reading, children }: { reading: Reading<T>; children: (data: T) => ComponentChildren }) {
  const { data, error } = reading
  return (
    <>
      <Problem text={error} />
      {data !== undefined ? children(data) : error === undefined && <p class="empty loading">Loading…</p>}
    </>
  )
}

export function Stats({ of }: { of: readonly (readonly [label: string, value: string, note?: string])[] }) {
  return (
    <dl class="stats">
      {of.map(([label, value, note]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>
            {value} <small>{note}</small>
          </dd>
        </div>
      ))}
    </dl>
  )
}

/** Tabs selected by the `tab` parameter. Switching tabs preserves only the parameters in `keep`. */
export function Tabs({ of, keep }: { of: Readonly<Record<string, string>>; keep?: Params }) {
  return (
    <nav class="tabs" aria-label="Parts">
      {Object.entries(of).map(([tab, title]) => (
        <a key={tab} href={href(viewPath(), { ...keep, tab })} aria-current={tab === param('tab') || undefined}>
          {title}
        </a>
      ))}
    </nav>
  )
}

const tones: readonly [RegExp, string][] = [
  [/^(stable|running|up|in sync|leader|allow|done|copying|synced|completecommit)$/i, 'good'],
  [/^(failed|error|unresponsive|down|dead|offline|deny)/i, 'bad'],
  [/rebalance|assigning|reconciling|notready|ongoing|prepare|restarting|unassigned|degraded|under-/i, 'warn'],
]

/** Shows the name of a state, such as that of a consumer group, next to a colored dot. */
export function Status({ of }: { of: string }) {
  return (
    <span class="status">
      <i class={`dot ${tones.find(([pattern]) => pattern.test(of))?.[1] ?? ''}`} />
      {/^[A-Z]+$/.test(of) ? of[0] + of.slice(1).toLowerCase() : of}
    </span>
  )
}

/** A user-chosen name, isolated so that right-to-left text does not reorder its surroundings. */
export function Name({ of, to }: { of: string; to?: string }) {
  const text = <bdi title={of.length > 30 ? of : undefined}>{of}</bdi>
  return to === undefined ? text : <a href={to}>{text}</a>
}

export function Meter({ value, of, tone = '' }: { value: number; of: number; tone?: string }) {
  return (
    <span class={`meter ${tone}`}>
      <i style={{ width: `${of > 0 ? Math.min(100, (100 * value) / of) : 0}%` }} />
    </span>
  )
}
