import type { ResultOf } from '@ottla/console/api'
import { topicHref } from '../address.ts'
import { counted, exact, size } from '../parts/figures.ts'
import { Action, Field } from '../parts/form.tsx'
import { Heading, Loaded, Meter, Name, Section, Status } from '../parts/layout.tsx'
import { type Column, List, listParams, Table } from '../parts/table.tsx'
import { change, useRead } from '../server.ts'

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

export function MovePartition({ topic, partition, replicas }: Pick<Partition, 'topic' | 'partition' | 'replicas'>) {
  const move = (text: string) =>
    change('move-partition', { topic, partition, replicas: (text.match(/\d+/g) ?? []).map(Number) })
  return (
    <Action
      label="Move"
      look="plain"
      title={`Move ${topic}-${partition}`}
      onSubmit={({ brokers = '' }) => move(brokers)}
    >
      <p>New replicas copy the partition without a throttle. The page Replication shows their progress.</p>
      <Field
        label="Brokers, the preferred leader first"
        name="brokers"
        pattern="[\d, ]+"
        defaultValue={replicas.join(', ')}
        required
      />
    </Action>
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
        look="plain"
        title={`Cancel the move of ${topic}-${partition}`}
        onSubmit={() => change('move-partition', { topic, partition })}
      />
    ),
  },
]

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
          <Action label="Elect preferred leaders" onSubmit={() => change('elect-preferred-leaders', {})} />
        )}
      </Heading>
      <Section title="Reassignments">
        <Loaded reading={useRead('moves')}>
          {({ rows, total }) => (
            <>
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
          empty="All replicas are in sync."
        />
      </Section>
    </>
  )
}
