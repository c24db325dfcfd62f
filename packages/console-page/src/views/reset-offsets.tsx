import type { ResultOf } from '@ottla/console/api'
import { useLayoutEffect, useState } from 'preact/hooks'
import { counted, exact } from '../parts/figures.ts'
import { Action, Choice, Field, type Values, valuesOf } from '../parts/form.tsx'
import { Name, Problem, SCROLLABLE } from '../parts/layout.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { can } from '../permissions.ts'
import { change, type Reading, read } from '../server.ts'

type Preview = ResultOf<'reset-preview'>

const ROWS_MAX = 200

const targets = [
  ['earliest', 'The oldest message'],
  ['latest', 'The end'],
  ['time', 'A time'],
  ['offset', 'An offset'],
  ['shift', 'Forward or back by'],
] as const

const columns: readonly Column<Preview[number]>[] = [
  { title: 'Partition', look: 'grow', cell: ({ topic, partition }) => <Name of={`${topic}-${partition}`} /> },
  { title: 'Now', look: 'number', cell: ({ before }) => (before === undefined ? 'none' : exact(before)) },
  { title: 'New', look: 'number', cell: ({ offset }) => <b>{exact(offset)}</b> },
  { title: 'Lag then', look: 'number', cell: ({ lag }) => exact(lag) },
]

/** The form for resetting a group's offsets. Submitting it sets exactly the offsets that its preview shows. */
export function ResetOffsets({ id, topics, memberCount }: ResultOf<'group'>) {
  const [preview, setPreview] = useState<Reading<Preview>>({})
  const reset = async () => {
    const offsets = preview.data!.map(({ topic, partition, offset }) => ({ topic, partition, offset }))
    await change('reset-offsets', { id, offsets })
    return `Reset the offsets of ${counted(offsets.length, 'partition')}`
  }
  return (
    <Action
      label="Reset offsets"
      isAllowed={can('read', 'group', id)}
      title={`Reset the offsets of ${id}`}
      isDanger
      isDisabled={!preview.data || memberCount > 0}
      onSubmit={reset}
    >
      <Problem text={memberCount > 0 ? 'The group has members. Stop its consumers first.' : undefined} isMild />
      <Target id={id} topics={topics} onPreview={setPreview} />
      <Problem text={preview.error} />
      <div class="preview" {...SCROLLABLE}>
        {preview.data && (
          <>
            <p>{summaryOf(preview.data)}</p>
            <Table rows={preview.data.slice(0, ROWS_MAX)} columns={columns} empty="" />
          </>
        )}
      </div>
    </Action>
  )
}

function summaryOf(preview: Preview): string {
  const sum = (count: (row: Preview[number]) => number) => preview.reduce((total, row) => total + count(row), 0)
  const repeated = sum(({ offset, before = offset }) => Math.max(0, before - offset))
  const [skipped, mayBeSkipped] = [sum((row) => row.skipped), sum((row) => row.mayBeSkipped)]
  const skips =
    mayBeSkipped === 0
      ? exact(skipped)
      : `up to ${exact(skipped + mayBeSkipped)}, of which ${exact(mayBeSkipped)} are in partitions without an offset`
  const shown = preview.length > ROWS_MAX ? ` The first ${ROWS_MAX} of ${exact(preview.length)} partitions:` : ''
  return `The group will read ${counted(repeated, 'message')} again, and skip ${skips}.${shown}`
}

function Target({
  id,
  topics,
  onPreview,
}: {
  id: string
  topics: string[]
  onPreview: (preview: Reading<Preview>) => void
}) {
  const [values, setValues] = useState<Values>({ to: 'earliest' })
  const { to = '', topic, partition, time, number } = values
  const value = to === 'time' ? time && new Date(time).getTime() : number
  useLayoutEffect(() => {
    let isCurrent = true
    onPreview({})
    if (!value && !['earliest', 'latest'].includes(to)) return
    read('reset-preview', { id, to, topic, partition, value }).then(
      (data) => isCurrent && onPreview({ data }),
      (error: Error) => isCurrent && onPreview({ error: error.message }),
    )
    return () => {
      isCurrent = false
    }
  }, [to, topic, partition, value])
  // A `<select>` is read on its `change` event, not on `input`. Rendering it between the two events would restore its
  // old value.
  const onEdit = ({ type, target }: Event) => {
    if (type === 'change' || target instanceof HTMLInputElement) setValues(valuesOf((target as HTMLInputElement).form!))
  }
  return (
    <div class="row" onInput={onEdit} onChange={onEdit}>
      <Choice label="Reset to" name="to" of={targets} />
      {to === 'time' && <Field label="Time" name="time" type="datetime-local" step={1} required />}
      {(to === 'offset' || to === 'shift') && (
        <Field label={to === 'shift' ? 'Messages' : 'Offset'} name="number" type="number" required />
      )}
      <Choice label="Topic" name="topic" of={[['', 'All'], ...topics]} />
      <Field label="Partition" name="partition" type="number" min={0} placeholder="all" />
    </div>
  )
}
