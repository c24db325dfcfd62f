import type { ResultOf } from '@ottla/console/api'
import { useState } from 'preact/hooks'
import { counted, exact } from '../parts/figures.ts'
import { Action, Check, Field } from '../parts/form.tsx'
import { Loaded, Name, Problem } from '../parts/layout.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { usePreview } from '../parts/use-preview.ts'
import { can } from '../permissions.ts'
import { change } from '../server.ts'

type Source = ResultOf<'dead-letters'>['sources'][number]

/** The dialog that writes the dead letters of a topic back to their source topics. */
export function ReplayDeadLetters({ topic }: { topic: string }) {
  const [isOpen, setOpen] = useState(false)
  const [choices, setChoices] = useState<ReadonlyMap<Source['source'], boolean>>(new Map())
  const [isSkippingRejected, setSkippingRejected] = useState(false)
  const [isRepeat, setRepeat] = useState(false)
  const reading = usePreview('dead-letters', isOpen ? { topic } : undefined)
  const countOf = ({ pending, replayed }: Source) => pending + (isRepeat ? replayed : 0)
  const available = (reading.data?.sources ?? []).filter((one) => countOf(one) > 0)
  // A target topic applies to every chosen source. Sources that need one are therefore not preselected beside others.
  const canReturn = (source: Source['source']) => source !== null && source !== topic && !source.startsWith('__')
  const isChosen = (source: Source['source']) =>
    choices.get(source) ?? (canReturn(source) || !available.some((one) => canReturn(one.source)))
  const chosen = available.filter(({ source }) => isChosen(source))
  const total = chosen.reduce((sum, one) => sum + countOf(one), 0)
  const needsTarget = chosen.some(({ source }) => !canReturn(source))
  const replay = async (to: string | undefined) => {
    const sources = chosen.map(({ source }) => source)
    const ends = [...reading.data!.ends]
    const { count, rejected } = await change('replay-dead-letters', {
      topic,
      ends,
      sources,
      isRepeat,
      isSkippingRejected,
      to: to?.trim() || undefined,
    })
    const skipped = rejected ? `, and skipped ${exact(rejected.count)}. The first: ${rejected.first}` : ''
    return `Replayed ${counted(count, 'message')}${skipped}`
  }
  const toggle = (isNowOpen: boolean) => {
    setOpen(isNowOpen)
    setChoices(new Map())
    setSkippingRejected(false)
    setRepeat(false)
  }
  const columns: Column<Source>[] = [
    {
      title: 'Source topic',
      look: 'key',
      cell: ({ source }) => (
        <Check isChecked={isChosen(source)} onToggle={(isOn) => setChoices(new Map(choices).set(source, isOn))}>
          {source === null ? 'Not named' : <Name of={source} />}
        </Check>
      ),
    },
    { title: 'Pending', look: 'number', cell: ({ pending }) => exact(pending) },
    { title: 'Replayed', look: 'number', cell: ({ replayed }) => exact(replayed) },
    { title: 'Last error', look: 'grow wide faint', cell: ({ lastError = '' }) => <Name of={lastError} /> },
  ]
  return (
    <Action
      label="Replay dead letters"
      title={`Replay the dead letters of ${topic}`}
      isAllowed={can('read', 'topic', topic) && can('write', 'any-topic')}
      isDisabled={total === 0}
      onToggle={toggle}
      onSubmit={({ to }) => replay(to)}
    >
      <p>
        Each message returns to its original partition without the failure headers. Every consumer of the source topic
        receives it again.
      </p>
      <Loaded reading={reading}>
        {({ sources }) => {
          const skipped = sources.reduce((sum, { withoutRecord }) => sum + withoutRecord, 0)
          return (
            <>
              <Table rows={sources} columns={columns} empty="The topic has no messages." />
              {skipped > 0 && (
                <Problem
                  text={`Skipping ${counted(skipped, 'dead letter')} without a copy of the message, or marked as unreplayable.`}
                  isMild
                />
              )}
              <Field
                label={`Target topic for all chosen messages${needsTarget ? ' (required, because some have no usable source)' : ''}`}
                name="to"
                placeholder={needsTarget ? '' : 'the source topic of each message'}
                required={needsTarget}
              />
              <Check isChecked={isRepeat} onToggle={setRepeat}>
                Include messages that were replayed before
              </Check>
              <Check isChecked={isSkippingRejected} onToggle={setSkippingRejected}>
                Skip rejected messages, such as those that are too large for the target
              </Check>
              <p role="status">{counted(total, 'message')} will be written.</p>
            </>
          )
        }}
      </Loaded>
    </Action>
  )
}
