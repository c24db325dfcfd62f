import type { ResultOf } from '@ottla/console/api'
import { useState } from 'preact/hooks'
import { counted, duration, exact, size } from '../parts/figures.ts'
import { Action, Check, Field } from '../parts/form.tsx'
import { Loaded, Name, type Parent, SCROLLABLE } from '../parts/layout.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { usePreview } from '../parts/use-preview.ts'
import { can } from '../permissions.ts'
import { change, useRead } from '../server.ts'

type Preview = ResultOf<'reassignment-preview'>

const ROWS_MAX = 100
const DEFAULT_THROTTLE = '50MB'
export const THROTTLE_LABEL = 'Throttle for each broker, per second'

const columns: readonly Column<Preview['moves'][number]>[] = [
  { title: 'Partition', look: 'grow', cell: ({ topic, partition }) => <Name of={`${topic}-${partition}`} /> },
  { title: 'Now', cell: ({ before }) => before.join(', ') },
  { title: 'Then', cell: ({ replicas }) => replicas.join(', ') },
  { title: 'To copy', look: 'number', cell: ({ bytes }) => size(bytes) },
]

function summarize({ moves, bytes, seconds }: Preview): string {
  const time = seconds !== undefined && seconds >= 1 ? `, which takes at least ${duration(seconds)}` : ''
  const shown = moves.length > ROWS_MAX ? ` The first ${exact(ROWS_MAX)}:` : ''
  return `${counted(moves.length, 'partition')} will change, and ${size(bytes)} will be copied${time}.${shown}`
}

interface MoveDialogProps extends Parent {
  readonly label: string
  readonly title: string
  readonly look?: string
  /** The parameters of the preview, or `undefined` while the form is incomplete. */
  readonly target: { topic: string; partition?: number; brokers: string } | undefined
  readonly onOpen: () => void
}

/** A dialog with a throttle and a preview. Submitting it starts exactly the moves that the preview shows. */
function MoveDialog({ target, onOpen, children, ...action }: MoveDialogProps) {
  const [isOpen, setOpen] = useState(false)
  const [typed, setTyped] = useState(DEFAULT_THROTTLE)
  const [round, setRound] = useState(0)
  const canThrottle = can('alter-configs', 'cluster')
  const throttle = (canThrottle && typed.trim()) || undefined
  const preview = usePreview('reassignment-preview', isOpen && target ? { ...target, throttle } : undefined, round)
  const start = async () => {
    const moves = preview.data!.moves.map(({ bytes: _, ...move }) => move)
    // A change of the preferred leader copies nothing, so it needs no throttle.
    const isCopying = moves.some(({ before, replicas }) => replicas.some((id) => !before.includes(id)))
    await change('reassign-partitions', { moves, throttle: isCopying ? throttle : undefined }).catch(
      (error: unknown) => {
        setRound(round + 1)
        throw error
      },
    )
    return `Started to move ${counted(moves.length, 'partition')}`
  }
  const toggle = (isNowOpen: boolean) => {
    setOpen(isNowOpen)
    if (isNowOpen) onOpen()
  }
  return (
    <Action
      {...action}
      isAllowed={can('alter', 'cluster')}
      isDisabled={!preview.data?.moves.length}
      onToggle={toggle}
      onSubmit={start}
    >
      {children}
      {canThrottle ? (
        <Field label={THROTTLE_LABEL} name="throttle" placeholder="no limit" value={typed} onEdit={setTyped} />
      ) : (
        <p>The moves have no throttle, because setting one needs the permission alter-configs on the cluster.</p>
      )}
      <div class="preview" {...SCROLLABLE}>
        {target && (
          <Loaded reading={preview}>
            {(data) => (
              <>
                {data.moves.length > 0 && <p role="status">{summarize(data)}</p>}
                <Table rows={data.moves.slice(0, ROWS_MAX)} columns={columns} empty="Nothing has to move." />
              </>
            )}
          </Loaded>
        )}
      </div>
    </Action>
  )
}

export function MovePartition(props: { topic: string; partition: number; replicas: readonly number[] }) {
  const { topic, partition, replicas } = props
  const [brokers, setBrokers] = useState('')
  return (
    <MoveDialog
      label="Move"
      look="plain"
      title={`Move ${topic}-${partition}`}
      target={brokers.trim() === '' ? undefined : { topic, partition, brokers }}
      onOpen={() => setBrokers(replicas.join(', '))}
    >
      <Field label="Brokers, the preferred leader first" name="brokers" value={brokers} onEdit={setBrokers} required />
    </MoveDialog>
  )
}

/** The dialog that balances the replicas of one topic, or of all topics, across the chosen brokers. */
export function Reassign({ topic: fixed }: { topic?: string }) {
  const [topic, setTopic] = useState('')
  const [excluded, setExcluded] = useState<readonly number[]>([])
  const brokers = useRead('brokers').data ?? []
  const chosen = brokers.filter(({ id, isUp }) => isUp && !excluded.includes(id)).map(({ id }) => id)
  return (
    <MoveDialog
      label="Reassign"
      title={fixed === undefined ? 'Reassign partitions' : `Reassign the partitions of ${fixed}`}
      target={chosen.length === 0 ? undefined : { topic: fixed ?? topic.trim(), brokers: chosen.join() }}
      onOpen={() => setExcluded([])}
    >
      <p>Replicas are spread evenly across the chosen brokers and their racks. They leave all other brokers.</p>
      {fixed === undefined && <Field label="Topic" name="topic" placeholder="all" value={topic} onEdit={setTopic} />}
      <fieldset>
        <legend>Brokers</legend>
        {brokers.map(({ id, rack, isUp }) => (
          <Check
            key={id}
            isChecked={chosen.includes(id)}
            isDisabled={!isUp}
            onToggle={(isOn) => setExcluded(isOn ? excluded.filter((one) => one !== id) : [...excluded, id])}
          >
            Broker {id}
            {isUp ? rack && ` (${rack})` : ' (down)'}
          </Check>
        ))}
      </fieldset>
    </MoveDialog>
  )
}
