import type { ResultOf } from '@ottla/console/api'
import { go, href, param, topicHref } from '../address.ts'
import { Browser } from '../messages/browser.tsx'
import { ReplayDeadLetters } from '../messages/replay.tsx'
import { ImportMessages, WriteMessage } from '../messages/write.tsx'
import { Charts, RangePicker } from '../parts/chart.tsx'
import { atLeast, counted, dateTime, exact, formatRetention, rate, size } from '../parts/figures.ts'
import { Action, Confirm, Field } from '../parts/form.tsx'
import { Heading, Loaded, Meter, Problem, Section, Stats, Tabs } from '../parts/layout.tsx'
import { type Column, List, listParams } from '../parts/table.tsx'
import { can } from '../permissions.ts'
import { change, useRead } from '../server.ts'
import { GroupList } from './groups.tsx'
import { MovePartition, Reassign } from './reassign.tsx'
import { Replicas } from './replication.tsx'
import { Settings } from './settings.tsx'

const tabs = {
  '': 'Messages',
  partitions: 'Partitions',
  groups: 'Groups',
  producers: 'Producers',
  settings: 'Settings',
}

export function Topic() {
  const [name, tab] = [param('name'), param('tab')]
  const reading = useRead('topic', { name })
  const topic = reading.data
  // A user may lack the permission to describe the topic's settings.
  const { data: retention, error: hasNoRetention } = useRead('retention', { name }, false)
  const hasDeadLetters = useRead('has-dead-letters', { topic: name }, false).data?.hasDeadLetters
  const facts = topic && [
    counted(topic.partitions, 'partition'),
    `${atLeast(topic.records, topic.areRecordsPartial)} messages`,
    topic.bytes === undefined
      ? 'size unknown'
      : atLeast(topic.bytes, topic.areBytesPartial, size) + (topic.tiering ? ' local' : ''),
    ...(topic.rate === undefined ? [] : [rate(topic.rate)]),
    ...(retention ? [formatRetention(retention)] : hasNoRetention ? ['retention unknown'] : []),
  ]
  return (
    <>
      <Heading title={name} under={['Topics', '/topics']} note={facts?.join(' · ')}>
        {topic && hasDeadLetters && <ReplayDeadLetters topic={name} />}
        {topic?.isInternal === false && <WriteMessage topic={name} />}
        {topic?.isInternal === false && <ImportMessages topic={name} />}
      </Heading>
      <Loaded reading={reading}>
        {(topic) => (
          <>
            <Tiering {...topic} />
            <Tabs of={tabs} keep={{ name }} />
            {tab === '' && <Browser topic={name} masked={topic.masked} />}
            {tab === 'partitions' && <Partitions {...topic} />}
            {tab === 'groups' && <GroupList topic={name} />}
            {tab === 'producers' && <Producers {...topic} />}
            {tab === 'settings' && (
              <>
                <Settings type="topic" name={name} />
                {!topic.isInternal && <Destroy name={name} />}
              </>
            )}
          </>
        )}
      </Loaded>
    </>
  )
}

function Tiering({ bytes, tiering }: ResultOf<'topic'>) {
  if (!tiering) return null
  const { remoteBytes, remoteSegments, copyLagBytes, copyLagSegments, lastError } = tiering
  const { copyErrors, fetchErrors, deleteErrors } = tiering
  const errors = `${exact(copyErrors)} copy, ${exact(fetchErrors)} fetch, ${exact(deleteErrors)} delete`
  return (
    <Section title="Tiered storage">
      <Stats
        of={[
          ['Local', size(bytes), 'on the leaders'],
          ['Remote', size(remoteBytes), counted(remoteSegments, 'segment')],
          ['Copy lag', size(copyLagBytes), counted(copyLagSegments, 'segment')],
          ['Errors', exact(copyErrors + fetchErrors + deleteErrors), errors],
        ]}
      />
      <Problem text={lastError && `Last error, ${dateTime(lastError.timeMs)}: ${lastError.message}`} isMild />
    </Section>
  )
}

function Partitions({ name, partitions }: ResultOf<'topic'>) {
  const reading = useRead('partitions', { name, ...listParams() })
  const columns: Column<ResultOf<'partitions'>['rows'][number]>[] = [
    {
      title: 'Partition',
      sort: 'partition',
      cell: ({ partition }) => <a href={topicHref(name, { partition })}>{partition}</a>,
    },
    { title: 'Replicas', look: 'grow', cell: (row) => <Replicas {...row} /> },
    { title: 'First offset', sort: 'start', look: 'number wide', cell: ({ start }) => exact(start) },
    { title: 'Next offset', sort: 'end', look: 'number wide', cell: ({ end }) => exact(end) },
    { title: 'Messages', sort: 'records', look: 'number', cell: ({ records }) => exact(records) },
    { title: '', look: 'wide', cell: ({ records = 0 }) => <Meter value={records} of={reading.data?.largest ?? 0} /> },
    { title: 'Size', sort: 'bytes', look: 'number', cell: ({ bytes }) => size(bytes) },
    { title: '', cell: (row) => <MovePartition topic={name} {...row} /> },
  ]
  return (
    <>
      <Section title="Over time" aside={<RangePicker />}>
        <div class="columns">
          <Charts of="topic" name={name} />
        </div>
      </Section>
      <List reading={reading} columns={columns} keyOf={(row) => `${row.partition}`} search="Search partitions" empty="">
        <Action
          label="Add partitions"
          isAllowed={can('alter', 'topic', name)}
          onSubmit={({ count }) => change('add-partitions', { name, count: Number(count) })}
        >
          <p>Keys may then go to other partitions than before, and partitions cannot be removed.</p>
          <Field
            label="Partitions in all"
            name="count"
            type="number"
            min={partitions + 1}
            defaultValue={`${partitions + 1}`}
            required
          />
        </Action>
        {can('alter', 'cluster') && <Reassign topic={name} />}
      </List>
    </>
  )
}

const producerColumns: readonly Column<ResultOf<'producers'>['rows'][number]>[] = [
  { title: 'Producer id', sort: 'producerId', look: 'grow', cell: ({ producerId }) => producerId },
  { title: 'Epoch', look: 'number wide', cell: ({ producerEpoch }) => producerEpoch },
  { title: 'Last sequence', look: 'number wide', cell: ({ lastSequence }) => exact(lastSequence) },
  { title: 'Open transaction from', look: 'number', cell: (row) => exact(row.transactionStartOffset) },
  { title: 'Last write', sort: 'lastTimestampMs', cell: ({ lastTimestampMs }) => dateTime(lastTimestampMs) },
]

function Producers({ name, partitions }: ResultOf<'topic'>) {
  const partition = Number(param('partition'))
  const reading = useRead('producers', { name, partition, ...listParams() })
  return (
    <List
      reading={reading}
      columns={producerColumns}
      search="Search producers"
      empty="This partition knows no idempotent or transactional producer."
    >
      <label class="check">
        Partition
        <input
          type="number"
          min={0}
          max={partitions - 1}
          value={partition}
          onChange={({ currentTarget }) => go(topicHref(name, { tab: 'producers', partition: currentTarget.value }))}
        />
      </label>
    </List>
  )
}

function Destroy({ name }: { name: string }) {
  const remove = async () => {
    await change('delete-topic', { name })
    go(href('/topics'))
  }
  return (
    <div class="bar">
      <Action
        label="Delete all messages"
        isAllowed={can('delete', 'topic', name)}
        title={`Delete all messages of ${name}`}
        isDanger
        onSubmit={() => change('empty-topic', { name })}
      >
        <p>The topic and its settings stay. This cannot be undone.</p>
        <Confirm name={name} />
      </Action>
      <Action
        label="Delete topic"
        isAllowed={can('delete', 'topic', name)}
        title={`Delete ${name}`}
        isDanger
        onSubmit={remove}
      >
        <p>All its messages are deleted. This cannot be undone.</p>
        <Confirm name={name} />
      </Action>
    </div>
  )
}
