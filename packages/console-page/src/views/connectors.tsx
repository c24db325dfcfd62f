import type { InputOf, ResultOf } from '@ottla/console/api'
import { go, href, param } from '../address.ts'
import { Code } from '../parts/code.tsx'
import { duration } from '../parts/figures.ts'
import { Action, Area } from '../parts/form.tsx'
import { Heading, Loaded, Name, Section, Status } from '../parts/layout.tsx'
import { type Column, List, listParams, Table } from '../parts/table.tsx'
import { can } from '../permissions.ts'
import { change, useRead } from '../server.ts'
import { state } from '../state.ts'
import { CreateConnector } from './new-connector.tsx'
import { SyncTables } from './sync-tables.tsx'

const formatLag = (lagMs: number | null | undefined) => (typeof lagMs === 'number' ? duration(lagMs / 1000) : 'unknown')

const columns: readonly Column<ResultOf<'connectors'>['rows'][number]>[] = [
  {
    title: 'Connector',
    sort: 'name',
    look: 'grow',
    cell: ({ name }) => <Name of={name} to={href('/connector', { name })} />,
  },
  { title: 'Type', sort: 'type', look: 'wide', cell: ({ type }) => type },
  { title: 'State', sort: 'health', cell: ({ health }) => <Status of={health} /> },
  {
    title: 'Tasks',
    sort: 'failed',
    look: 'number',
    cell: ({ tasks, failed }) => (
      <>
        {failed > 0 && <span class="tag bad">{failed} failed</span>} {tasks}
      </>
    ),
  },
  { title: 'Lag', look: 'number', cell: ({ lagMs }) => formatLag(lagMs) },
  { title: 'Worker', look: 'wide faint', cell: ({ worker }) => worker },
]

const settingColumns: readonly Column<ResultOf<'connector'>['settings'][number]>[] = [
  { title: 'Setting', look: 'code setting', cell: ({ setting }) => setting },
  { title: 'Value', look: 'grow code wrap', cell: ({ value }) => <Name of={value} /> },
]

function EditConnector({ name, settings }: ResultOf<'connector'>) {
  const present = Object.fromEntries(settings.map(({ setting, value }) => [setting, value]))
  return (
    <Action
      label="Change settings"
      isAllowed={can('alter-configs', 'cluster')}
      title={`Change the settings of ${name}`}
      onSubmit={({ settings = '' }) => change('edit-connector', { name, settings })}
    >
      <p>Its tasks restart. A setting that stays (hidden) keeps its value.</p>
      <Area label="Settings" name="settings" rows={14} defaultValue={JSON.stringify(present, null, 2)} required />
    </Action>
  )
}

export function Connectors() {
  return (
    <>
      <Heading title="Connectors">{state.session?.hasConnect && <CreateConnector />}</Heading>
      {state.session?.hasConnect ? (
        <ConnectorList />
      ) : (
        <p class="empty">
          Kafka Connect is not connected. Start the broker with <code>--with connect</code>, or the console with{' '}
          <code>--connect URL</code>.
        </p>
      )}
    </>
  )
}

function ConnectorList() {
  return (
    <List
      reading={useRead('connectors', listParams())}
      columns={columns}
      bulk={{
        noun: 'connector',
        nameOf: ({ name }) => name,
        isAllowed: can('alter-configs', 'cluster'),
        actions: [
          { label: 'Pause', apply: ({ name }) => change('change-connector', { name, action: 'pause' }) },
          { label: 'Resume', apply: ({ name }) => change('change-connector', { name, action: 'resume' }) },
          { label: 'Restart', apply: ({ name }) => change('change-connector', { name, action: 'restart' }) },
        ],
      }}
      search="Search connectors"
      empty="There are no connectors yet."
    />
  )
}

export function Connector() {
  const name = param('name')
  const reading = useRead('connector', { name })
  const { connector, type, health } = reading.data ?? {}
  const act = (action: InputOf<'change-connector'>['action']) => () => change('change-connector', { name, action })
  const taskColumns: Column<ResultOf<'connector'>['tasks'][number]>[] = [
    { title: 'Task', cell: ({ id }) => id },
    { title: 'State', cell: (task) => <Status of={task.state} /> },
    { title: 'Lag', look: 'number', cell: (task) => formatLag(task.lag_ms) },
    { title: 'Worker', look: 'grow', cell: (task) => task.worker_id },
    {
      title: '',
      cell: ({ id: task }) => (
        <Action
          label="Restart task"
          isAllowed={can('alter-configs', 'cluster')}
          look="plain"
          title={`Restart task ${task}`}
          onSubmit={() => change('restart-task', { name, task })}
        />
      ),
    },
  ]
  return (
    <>
      <Heading
        title={name}
        under={['Connectors', '/connectors']}
        note={
          health && (
            <>
              <Status of={health} /> · {type}
            </>
          )
        }
      >
        {reading.data && <EditConnector {...reading.data} />}
        {/PAUSED|STOPPED/.test(connector?.state ?? '') ? (
          <Action
            label="Resume"
            isAllowed={can('alter-configs', 'cluster')}
            title={`Resume ${name}`}
            onSubmit={act('resume')}
          />
        ) : (
          <Action
            label="Pause"
            isAllowed={can('alter-configs', 'cluster')}
            title={`Pause ${name}`}
            onSubmit={act('pause')}
          />
        )}
        <Action
          label="Restart"
          isAllowed={can('alter-configs', 'cluster')}
          title={`Restart ${name} and its tasks`}
          onSubmit={act('restart')}
        />
        <Action
          label="Delete"
          isAllowed={can('alter-configs', 'cluster')}
          title={`Delete ${name}`}
          isDanger
          onSubmit={() => act('delete')().then(() => go(href('/connectors')))}
        />
      </Heading>
      <Loaded reading={reading}>
        {({ connector, tasks, settings, sync }) => (
          <>
            <Table rows={tasks} columns={taskColumns} empty="It has no tasks." />
            {[{ ...connector, id: undefined }, ...tasks].map(
              ({ id, trace, state }) =>
                trace && (
                  <Section
                    key={id}
                    title={`${state === 'FAILED' ? 'Error' : 'Warnings'} of ${id === undefined ? 'the connector' : `task ${id}`}`}
                  >
                    <Code text={trace} />
                  </Section>
                ),
            )}
            {sync && <SyncTables name={sync} />}
            <Section title="Settings">
              <Table rows={settings} columns={settingColumns} empty="" />
            </Section>
          </>
        )}
      </Loaded>
    </>
  )
}
