import type { Content, Message } from '@ottla/console/api'
import { useRef, useState } from 'preact/hooks'
import { go, here, href, param, params } from '../address.ts'
import { counted, dateTime, exact, size } from '../parts/figures.ts'
import { Choice, Field, type Values, valuesOf } from '../parts/form.tsx'
import { Problem } from '../parts/layout.tsx'
import { type Column, Table, Toggle } from '../parts/table.tsx'
import { isPermitted } from '../permissions.ts'
import { state } from '../state.ts'
import { Detail, placeText } from './detail.tsx'
import { PartType } from './part-type.tsx'
import { PART_FIELDS } from './part-types.ts'
import { useSearch } from './use-search.ts'

const FIELDS = ['from', 'at', 'until', 'partition', 'key', 'text', 'filter', ...PART_FIELDS]
const QUERY = [...FIELDS, 'control', 'committed']

const starts = [
  ['', 'Newest'],
  ['oldest', 'Oldest'],
  ['offset', 'Offset'],
  ['time', 'Time'],
  ['live', 'Live'],
] as const

const columns: readonly Column<Message>[] = [
  {
    title: 'Offset',
    look: 'number',
    cell: (message) => (
      <a
        class="row-link"
        href={here({ open: placeText(message) })}
        aria-current={param('open') === placeText(message) || undefined}
      >
        {message.offset}
      </a>
    ),
  },
  { title: 'Part.', look: 'number', cell: ({ partition }) => partition },
  { title: 'Time', look: 'wide faint', cell: ({ timestampMs }) => <Time ms={timestampMs} /> },
  { title: 'Key', look: 'key code', cell: ({ key, control }) => !control && <Preview of={key} none="null" /> },
  {
    title: 'Value',
    look: 'grow code',
    cell: ({ value, control }) =>
      control ? <span class="tag">{control} marker</span> : <Preview of={value} none="tombstone" />,
  },
  { title: 'Size', look: 'number wide spare faint', cell: ({ value }) => size(value?.bytes) },
]

/** The date is omitted while a message is open next to the list. */
function Time({ ms }: { ms: number }) {
  const [date, time] = dateTime(ms).split(' ')
  return (
    <>
      <span class="date">{date}</span> {time}
    </>
  )
}

function Preview({ of, none }: { of: Content | null; none: string }) {
  if (of === null) return <span class="tag">{none}</span>
  return of.format === 'hex' ? <span class="faint">0x{of.text}</span> : <bdi>{of.text}</bdi>
}

/** The messages of a topic. The URL contains the query and the open message. */
export function Browser({ topic, masked }: { topic: string; masked: readonly string[] }) {
  const given = Object.entries(params(...QUERY)).filter(([, value]) => value !== '')
  const query = { topic, ...Object.fromEntries(given) }
  const [round, setRound] = useState(0)
  const isLive = param('from') === 'live'
  // Repeats the search after each change that the user makes in the console, so that a newly produced message appears
  // in the list.
  const search = useSearch(query, round + (isLive ? 0 : state.changes))
  const { messages, isRunning, rest } = search
  const open = param('open')
  const canExport = !isLive && isPermitted('read', 'topic', topic)
  const empty = isRunning ? (isLive ? 'Waiting for new messages…' : 'Searching…') : 'No messages.'
  return (
    <>
      <QueryForm key={JSON.stringify([topic, params(...FIELDS)])} onSearch={() => setRound(round + 1)} />
      <div class="bar small">
        <span class="faint" role="status">
          {progressText(search, isLive)}
          {masked.length > 0 && ` · masked: ${masked.join(', ')}`}
        </span>
        {isRunning && (
          <button type="button" class="plain" onClick={search.stop}>
            Stop
          </button>
        )}
        <div class="actions">
          <Toggle name="committed" label="Committed only" />
          <Toggle name="control" label="Control records" />
          {canExport && <a href={href('/api/export', { ...query, format: 'ndjson' })}>Export JSON lines</a>}
          {canExport && <a href={href('/api/export', { ...query, format: 'csv' })}>Export CSV</a>}
        </div>
      </div>
      <Problem text={search.error} />
      {isRunning && search.interruption && (
        <Problem text={`The live tail will resume. ${search.interruption}`} isMild />
      )}
      <Problem text={search.notes.join('. ') || undefined} isMild />
      <div class={open ? 'split' : ''}>
        <div class="messages">
          {(messages.length > 0 || !search.error) && (
            <Table rows={messages} columns={columns} keyOf={placeText} empty={empty} />
          )}
          {!isRunning && Boolean(rest?.length) && (
            <button type="button" class="more" onClick={search.more}>
              Show more
            </button>
          )}
        </div>
        {open && <Detail key={open} topic={topic} place={open} />}
      </div>
    </>
  )
}

function progressText(search: ReturnType<typeof useSearch>, isLive: boolean): string {
  const { messages, scanned, total, skipped, isRunning, isStopped, interruption } = search
  const read = isLive ? `${exact(scanned)} read` : `${exact(Math.min(scanned, total))} of ${exact(total)} read`
  const parts = [
    isStopped && 'Stopped',
    isRunning && isLive && (interruption ? 'Reconnecting' : 'Live'),
    counted(messages.length, 'message'),
    read,
  ]
  return [...parts, skipped > 0 && `${exact(skipped)} left out to keep up`].filter(Boolean).join(' · ')
}

function QueryForm({ onSearch }: { onSearch: () => void }) {
  const [from, setFrom] = useState(param('from'))
  const at = param('from') === from ? param('at') : ''
  const localTime = dateTime(at ? Number(at) : Date.now() - 3600_000).replace(' ', 'T')
  const form = useRef<HTMLFormElement>(null)
  // The form is filled again from the URL, so every change of the URL must carry all that was typed.
  const apply = (changes: Values) => {
    const { time, end, ...values } = valuesOf(form.current!)
    const protobuf = Object.fromEntries(
      ['keyType', 'valueType'].flatMap((type) => (values[type] === 'protobuf' ? [[type, '']] : [])),
    )
    // The input has whole seconds, and the last one is included.
    const until = end && values.from !== 'live' ? new Date(end).getTime() + 999 : ''
    go(here({ at: time && new Date(time).getTime(), until, ...values, ...protobuf, ...changes }))
  }
  const pick = (picked: string) => {
    setFrom(picked)
    if (picked !== 'offset' && picked !== 'time') apply({ from: picked, at: '', open: '' })
  }
  return (
    <form
      ref={form}
      class="query"
      onSubmit={(event) => {
        event.preventDefault()
        apply({ open: '' })
        onSearch()
      }}
    >
      <Choice label="From" name="from" of={starts} initial={from} onPick={pick} />
      {from === 'offset' && <Field label="Offset" name="at" type="number" min={0} defaultValue={at} required />}
      {from === 'time' && (
        <Field label="Time" name="time" type="datetime-local" step={1} defaultValue={localTime} required />
      )}
      {from !== 'live' && (
        <Field
          label="Until"
          name="end"
          type="datetime-local"
          step={1}
          defaultValue={param('until') && dateTime(Number(param('until'))).replace(' ', 'T')}
        />
      )}
      <Field
        label="Partition"
        name="partition"
        type="number"
        min={0}
        placeholder="all"
        defaultValue={param('partition')}
      />
      <Field label="Key" name="key" placeholder="equals" defaultValue={param('key')} />
      <PartType part="key" label="Key" apply={apply} />
      <PartType part="value" label="Value" apply={apply} />
      <Field label="Text" name="text" type="search" placeholder="contains" defaultValue={param('text')} />
      <Field
        label="JavaScript filter"
        name="filter"
        class="code"
        placeholder='value.total > 100 && headers.source == "web"'
        defaultValue={param('filter')}
      />
      <button type="submit" class="primary">
        Search
      </button>
    </form>
  )
}
