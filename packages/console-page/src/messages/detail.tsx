import type { Content, Message } from '@ottla/console/api'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { here, href } from '../address.ts'
import { Code } from '../parts/code.tsx'
import { dateTime, size } from '../parts/figures.ts'
import { Action, Field } from '../parts/form.tsx'
import { hexDump } from '../parts/json-layout.ts'
import { Loaded, Name, Problem } from '../parts/layout.tsx'
import { can } from '../permissions.ts'
import { change, useRead } from '../server.ts'
import { notify, update } from '../state.ts'
import { chosenTypes } from './part-types.ts'
import { WriteMessage, writtenText } from './write.tsx'

/** The message selected for comparison, as `topic:partition:offset`. */
let marked: string | undefined

export function placeText({ partition, offset }: Message): string {
  return `${partition}:${offset}`
}

export function isJson({ format }: Content): boolean {
  return format === 'json' || format === 'schema'
}

/** One message in full, beside the list. */
export function Detail({ topic, place }: { topic: string; place: string }) {
  const [partition = 0, offset = 0] = place.split(':').map(Number)
  const at = { topic, partition, offset }
  const reading = useRead('message', { ...at, ...chosenTypes() }, false)
  const panel = useRef<HTMLElement>(null)
  useLayoutEffect(() => panel.current?.scrollIntoView({ block: 'nearest' }), [])
  return (
    <section class="detail" aria-label="Message" ref={panel}>
      <div class="bar">
        <h2>
          Partition {partition}, offset {offset}
        </h2>
        <div class="actions">
          <a class="close" href={here({ open: '' })} aria-label="Close the message">
            ✕
          </a>
        </div>
      </div>
      <Loaded reading={reading}>
        {(message) => (
          <>
            <p class="faint">
              {dateTime(message.timestampMs)} · {message.timestampMs} ms{' '}
              {message.control && <span class="tag">{message.control} marker</span>}{' '}
              {message.isMasked && <span class="tag">masked</span>}
            </p>
            <div class="bar">
              <CompareButton id={`${topic}:${place}`} />
              {!message.isMasked && !message.control && (
                <>
                  <Action
                    label="Copy to topic"
                    isAllowed={can('write', 'any-topic')}
                    onSubmit={async ({ to = '' }) => writtenText(await change('copy-message', { ...at, to }))}
                  >
                    <p>Key, value and headers are copied byte for byte.</p>
                    <Field label="Topic" name="to" defaultValue={topic} required />
                  </Action>
                  {message.key?.isCut || message.value?.isCut ? (
                    <span class="faint">It is too large to edit here.</span>
                  ) : (
                    <WriteMessage topic={topic} like={message} />
                  )}
                </>
              )}
            </div>
            <Problem text={message.notes[0]} isMild />
            <Part title="Key" of={message.key} none="null" file={href('/api/download', { ...at, part: 'key' })} />
            <Part
              title="Value"
              of={message.value}
              none="null: a tombstone"
              file={href('/api/download', { ...at, part: 'value' })}
            />
            <Headers {...message} />
          </>
        )}
      </Loaded>
    </section>
  )
}

function CompareButton({ id }: { id: string }) {
  const mark = () => {
    marked = id
    update()
    notify('Marked. Open another message to compare the two.')
  }
  return (
    <>
      <button type="button" disabled={marked === id} onClick={mark}>
        Mark to compare
      </button>
      {marked !== undefined && marked !== id && (
        <a class="button" href={href('/compare', { a: marked, b: id })}>
          Compare with marked
        </a>
      )}
    </>
  )
}

function Part({ title, of, none, file }: { title: string; of: Content | null; none: string; file: string }) {
  const format =
    of?.format === 'schema' ? `schema ${[of.schemaId, of.messageType].filter(Boolean).join(', ')}` : of?.format
  return (
    <>
      <div class="bar small">
        <h3>{title}</h3>
        <span class="faint">
          {of === null ? none : `${format} · ${size(of.bytes)}${of.isCut ? ' · only the beginning is shown' : ''}`}
        </span>
        <div class="actions">{of && <a href={file}>Download</a>}</div>
      </div>
      {of && <Code text={of.format === 'hex' ? hexDump(of.text) : of.text} isJson={isJson(of)} />}
    </>
  )
}

function Headers({ headers, headerCount }: Message) {
  if (headerCount === 0) return null
  return (
    <>
      <div class="bar small">
        <h3>Headers</h3>
        <span class="faint">{headerCount > headers.length && `the first ${headers.length} of ${headerCount}`}</span>
      </div>
      <dl class="pairs code">
        {headers.map(({ key, value }, index) => (
          <div key={index}>
            <dt>
              <Name of={key} />
            </dt>
            <dd>
              <bdi>
                {value === null
                  ? 'null'
                  : `${value.format === 'hex' ? '0x' : ''}${value.text}${value.isCut ? '…' : ''}`}
              </bdi>
            </dd>
          </div>
        ))}
      </dl>
    </>
  )
}
