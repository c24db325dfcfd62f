import type { InputOf, ResultOf } from '@ottla/console/api'
import { useState } from 'preact/hooks'
import { param } from '../address.ts'
import { counted, dateTime, duration, exact, size } from '../parts/figures.ts'
import { Action, Field } from '../parts/form.tsx'
import { Name, Problem } from '../parts/layout.tsx'
import { type Column, List, listParams, Toggle } from '../parts/table.tsx'
import { usePreview } from '../parts/use-preview.ts'
import { can } from '../permissions.ts'
import { change, useRead } from '../server.ts'

type Setting = ResultOf<'settings'>['rows'][number]
type Resource = Pick<InputOf<'change-setting'>, 'type' | 'name'>

/**
 * Formats a setting in milliseconds or bytes with a readable unit, because `604800000` is hard to recognize as a week.
 */
function inWords({ name, value }: Setting): string | undefined {
  const number = Number(value)
  if (!(number >= 1000 && number < 1e15)) return undefined
  return name.endsWith('.ms') ? duration(number / 1000) : name.endsWith('bytes') ? size(number) : undefined
}

/**
 * The table column that shows when each setting got its current value. Only Ottla brokers report this time, and only
 * for dynamic settings.
 */
const sinceColumn: Column<Setting> = {
  title: 'Since',
  look: 'wide faint',
  cell: ({ since }) => since && `${since.isExact ? '' : 'before '}${dateTime(since.timeMs)}`,
}

/** The settings of a topic or broker. By default, only those that differ from their default are shown. */
export function Settings(resource: Resource) {
  const reading = useRead('settings', { ...resource, ...listParams(), all: param('all') })
  const columns: Column<Setting>[] = [
    {
      title: 'Setting',
      sort: 'name',
      look: 'code setting',
      cell: ({ name, isChanged }) => (isChanged ? <b>{name}</b> : name),
    },
    {
      title: 'Value',
      look: 'grow code wrap',
      cell: (row) => (
        <>
          <Name of={row.isSensitive ? '(hidden)' : (row.value ?? '')} /> <span class="faint">{inWords(row)}</span>
        </>
      ),
    },
    { title: 'Default', look: 'wide key code faint', cell: ({ isChanged, byDefault }) => isChanged && byDefault },
    { title: 'Set by', sort: 'source', look: 'wide faint', cell: ({ source }) => source.replaceAll('-', ' ') },
    ...(reading.data?.rows.some(({ since }) => since !== undefined) ? [sinceColumn] : []),
    { title: '', look: 'number', cell: (row) => !row.isReadOnly && <Edit resource={resource} setting={row} /> },
  ]
  return (
    <List
      reading={reading}
      columns={columns}
      keyOf={({ name }) => name}
      search="Search all settings"
      empty="Every setting has its default."
    >
      <Toggle name="all" label="Show defaults too" />
      {resource.type === 'broker' && (
        <Action
          label="Add setting"
          isAllowed={canChange(resource)}
          onSubmit={({ setting = '', value = '' }) =>
            change('change-setting', { ...resource, setting: setting.trim(), value })
          }
        >
          <p>Brokers list some settings only once they have a value, such as throttles and those of one listener.</p>
          <Field label="Setting" name="setting" placeholder="follower.replication.throttled.rate" required />
          <Field label="Value" name="value" />
        </Action>
      )}
    </List>
  )
}

function valueLabelOf(setting: string): string {
  if (/\.(ms|seconds|minutes|hours)$/.test(setting)) return 'Value, as a number or with a unit: 30s, 12h, 7d'
  return setting.endsWith('.bytes') ? 'Value, as a number or with a unit: 500MB, 1GiB' : 'Value'
}

function canChange({ type, name }: Resource): boolean {
  if (type === 'broker') return can('alter-configs', 'cluster')
  // Some Kafka versions never report alter-configs for a group, so the permission to delete it counts too.
  return can('alter-configs', type, name) || (type === 'group' && can('delete', type, name))
}

function Edit({ resource, setting }: { resource: Resource; setting: Setting }) {
  const { name, value, source, isSensitive, documentation } = setting
  const set = (value: string | null) => change('change-setting', { ...resource, setting: name, value })
  return (
    <>
      {['topic', 'dynamic-broker', 'group'].includes(source) && (
        <Action
          label="Reset"
          isAllowed={canChange(resource)}
          look="plain"
          title={`Reset ${name}`}
          onSubmit={() => set(null)}
        >
          <p>The value of the cluster, or the default, then counts again.</p>
        </Action>
      )}
      <Action
        label="Change"
        isAllowed={canChange(resource)}
        look="plain"
        title={`Change ${name}`}
        onSubmit={({ value = '' }) => set(value)}
      >
        <p>{documentation?.replace(/<\/?[a-z][^>]*>/g, '')}</p>
        {resource.type === 'topic' && name === 'retention.ms' ? (
          <RetentionField topic={resource.name} initial={value ?? ''} />
        ) : (
          <Field
            label={valueLabelOf(name)}
            name="value"
            type={isSensitive ? 'password' : 'text'}
            defaultValue={value ?? ''}
          />
        )}
      </Action>
    </>
  )
}

/** Shows what a new retention deletes. A number without a unit means milliseconds, which is easily mistaken for days. */
function RetentionField({ topic, initial }: { topic: string; initial: string }) {
  const [value, setValue] = useState(initial)
  const isDeleted = useRead('retention', { name: topic }, false).data?.isDeleted ?? true
  const { data, error } = usePreview(
    'retention-preview',
    value === initial || !isDeleted ? undefined : { name: topic, value },
  )
  const period = data && (data.retentionMs < 1000 ? `${data.retentionMs} ms` : duration(data.retentionMs / 1000))
  const loss = data?.expired
    ? `Up to ${exact(data.expired)} of the ${counted(data.records, 'message')} are older than ${period}, and will be deleted.`
    : undefined
  return (
    <>
      <Field label={valueLabelOf('retention.ms')} name="value" defaultValue={initial} onEdit={setValue} />
      <Problem text={loss ?? (error && `It is not known how many messages this deletes: ${error}`)} />
    </>
  )
}
