import type { ResultOf } from '@ottla/console/api'
import { topicHref } from '../address.ts'
import { counted, exact, size } from '../parts/figures.ts'
import { Action, Field } from '../parts/form.tsx'
import { Heading, Loaded, Meter, Name, Problem, Section, Status } from '../parts/layout.tsx'
import { type Column, List, listParams, Table } from '../parts/table.tsx'
import { can } from '../permissions.ts'
import { change, useRead } from '../server.ts'
import { MovePartition, Reassign, THROTTLE_LABEL } from './reassign.tsx'

type Partition = ResultOf<'unhealthy'>['rows'][number]

export function Replicas({ replicas, isr, leader }: Pick<Partition, 'replicas' | 'isr' | 'leader'>) {
  return (
    <>
      {replicas.map((id) => {
        const [look, role] =
          id === leader ? ['good', 'leader'] : leader >= 0 && isr.includes(id) ? ['', ''] : ['bad', 'out of sync']
        return (
          <span key={id} class={`tag ${look}`}>
            {id} {role}
          </span>
        )
      })}
    </>
  )
}

const partitionLink = ({ topic, partition }: Pick<Partition, 'topic' | 'partition'>) => (
  <Name of={`${topic}-${partition}`} to={topicHref(topic, { tab: 'partitions' })} />
)

const unhealthyColumns: readonly Column<Partition>[] = [
  { title: 'Partition', sort: 'topic', look: 'grow', cell: partitionLink },
  { title: 'State', look: 'wide', cell: ({ leader }) => <Status of={leader < 0 ? 'Offline' : 'Under-replicated'} /> },
  { title: 'Replicas', cell: (row) => <Replicas {...row} /> },
  { title: '', look: 'wide', cell: (row) => <MovePartition {...row} /> },
]

const moveColumns: readonly Column<ResultOf<'moves'>['rows'][number]>[] = [
  { title: 'Partition', look: 'grow', cell: partitionLink },
  { title: 'To', cell: ({ adding }) => adding.join(', ') || '–' },
  { title: 'From', cell: ({ removing }) => removing.join(', ') || '–' },
  { title: 'Copied', look: 'number', cell: ({ copied, bytes }) => `${size(copied)} of ${size(bytes)}` },
  { title: '', look: 'wide', cell: ({ copied, bytes }) => <Meter value={copied} of={bytes} /> },
  {
    title: '',
    cell: ({ topic, partition }) => (
      <Action
        label="Cancel move"
        isAllowed={can('alter', 'cluster')}
        look="plain"
        title={`Cancel the move of ${topic}-${partition}`}
        onSubmit={() => change('move-partition', { topic, partition })}
      />
    ),
  },
]

/** Shows the replication throttle. Kafka keeps it after the moves have ended, so the user is reminded to remove it. */
function Throttle({ isMoving }: { isMoving: boolean }) {
  const { data: throttles, error } = useRead('throttles', { isMoving }, false)
  if (throttles === undefined) return <Problem text={error} isMild />
  const isSet = throttles.length > 0
  if (!isSet && !isMoving) return null
  const rates = [...new Set(throttles.flatMap(({ rate }) => (rate === undefined ? [] : `${size(rate)}/s`)))]
  const limit = rates.length === 0 ? '' : ` to ${rates.join(', ')}`
  const text = isSet
    ? `Replication is throttled${limit} on ${counted(throttles.length, 'broker')}`
    : 'No throttle is set'
  return (
    <div class="bar">
      <span class={isMoving ? 'faint' : 'amber'}>{isMoving ? `${text}.` : `${text}, but nothing is being moved.`}</span>
      <Action
        label="Set throttle"
        look="plain"
        isAllowed={isMoving}
        onSubmit={({ throttle }) => change('throttle-moves', { throttle })}
      >
        <Field label={THROTTLE_LABEL} name="throttle" placeholder="50MB" required />
      </Action>
      <Action label="Remove throttle" look="plain" isAllowed={isSet} onSubmit={() => change('throttle-moves', {})}>
        <p>This removes the replication throttles of all brokers and topics, including those that other tools set.</p>
      </Action>
    </div>
  )
}

function Balancer() {
  const { data, error } = useRead('balancer')
  if (data?.status === undefined) return <Problem text={error} isMild />
  const { state, moves, plannedCount, drains, deadBrokers, obstacles } = data.status
  const counts =
    state === 'moving' ? `, with ${counted(moves.length, 'move')} in flight and ${exact(plannedCount)} planned` : ''
  const sentences = [
    `The balancer is ${state === 'balanced' ? 'on, and the cluster is balanced' : state}${counts}.`,
    ...drains.map(({ brokerId, replicaCount }) =>
      replicaCount === 0
        ? `Broker ${brokerId} is drained, and gets no replicas until the drain is cancelled.`
        : `Broker ${brokerId} is being drained${replicaCount < 0 ? '' : `, with ${counted(replicaCount, 'replica')} left`}.`,
    ),
    ...deadBrokers.map((id) => `Broker ${id} is dead.`),
  ]
  return (
    <>
      <p class="faint">{sentences.join(' ')}</p>
      {obstacles.map((text) => (
        <Problem key={text} text={text} isMild />
      ))}
    </>
  )
}

export function Replication() {
  const unhealthy = useRead('unhealthy', listParams())
  const notPreferred = unhealthy.data?.notPreferred ?? 0
  return (
    <>
      <Heading
        title="Replication"
        note={notPreferred > 0 && `${counted(notPreferred, 'partition')} not led by the preferred replica`}
      >
        {notPreferred > 0 && (
          <Action
            label="Elect preferred leaders"
            isAllowed={can('alter', 'cluster')}
            onSubmit={() => change('elect-preferred-leaders', {})}
          />
        )}
        {can('alter', 'cluster') && <Reassign />}
      </Heading>
      <Section title="Reassignments">
        <Loaded reading={useRead('moves')}>
          {({ rows, total }) => (
            <>
              <Balancer />
              {can('alter-configs', 'cluster') && <Throttle isMoving={total > 0} />}
              <Table
                rows={rows}
                columns={moveColumns}
                keyOf={(row) => `${row.topic}/${row.partition}`}
                empty="No partition is being moved."
              />
              {total > rows.length && <p class="faint">And {exact(total - rows.length)} more.</p>}
            </>
          )}
        </Loaded>
      </Section>
      <Section title="Partitions without enough replicas">
        <List
          reading={unhealthy}
          columns={unhealthyColumns}
          keyOf={(row) => `${row.topic}/${row.partition}`}
          search="Search topics"
          empty={
            unhealthy.data?.isStale ? 'Unknown, because no active controller responds.' : 'All replicas are in sync.'
          }
        />
      </Section>
    </>
  )
}
