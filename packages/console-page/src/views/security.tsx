import type { InputOf, ResultOf } from '@ottla/console/api'
import { param } from '../address.ts'
import { exact, size } from '../parts/figures.ts'
import { Action, Choice, Field, type Values } from '../parts/form.tsx'
import { Heading, Name, Status, Tabs } from '../parts/layout.tsx'
import { type Column, List, listParams } from '../parts/table.tsx'
import { can } from '../permissions.ts'
import { change, useRead } from '../server.ts'
import { AclPreset } from './acl-preset.tsx'

type Acl = InputOf<'create-acl'>

const operations = [
  'read',
  'write',
  'describe',
  'create',
  'delete',
  'alter',
  'describe-configs',
  'alter-configs',
  'cluster-action',
  'idempotent-write',
  'all',
]
const quotas = [
  'producer_byte_rate',
  'consumer_byte_rate',
  'request_percentage',
  'controller_mutation_rate',
  'connection_creation_rate',
]

function describeAcl(acl: ResultOf<'acls'>['rows'][number]): string {
  const resource = `${acl.resourceType}${acl.patternType === 'prefixed' ? 's that start with' : ''} ${acl.resourceName}`
  return `${acl.principal}: ${acl.permission} ${acl.operation} on ${resource}, from ${acl.host === '*' ? 'any host' : acl.host}`
}

const aclColumns: readonly Column<ResultOf<'acls'>['rows'][number]>[] = [
  { title: 'Principal', sort: 'principal', look: 'key', cell: ({ principal }) => <Name of={principal} /> },
  { title: 'Permission', sort: 'permission', cell: ({ permission }) => <Status of={permission} /> },
  { title: 'Operation', sort: 'operation', cell: ({ operation }) => operation },
  { title: 'Type', sort: 'resourceType', cell: ({ resourceType }) => resourceType },
  {
    title: 'Resource',
    sort: 'resourceName',
    look: 'grow',
    cell: ({ resourceName, patternType }) => (
      <>
        <Name of={resourceName} /> {patternType === 'prefixed' && <span class="tag">prefix</span>}
      </>
    ),
  },
  {
    title: 'Host',
    look: 'wide',
    cell: ({ host, problem }) => (
      <>
        {host}{' '}
        {problem && (
          <span class="tag warn" title={problem}>
            no effect
          </span>
        )}
      </>
    ),
  },
  {
    title: '',
    cell: (acl) => (
      <Action
        label="Delete"
        isAllowed={can('alter', 'cluster')}
        look="plain"
        title="Delete the ACL"
        isDanger
        onSubmit={() => change('delete-acl', acl as Acl)}
      >
        <p>{describeAcl(acl)}</p>
      </Action>
    ),
  },
]

function Acls() {
  const reading = useRead('acls', listParams())
  if (reading.error?.startsWith('SECURITY_DISABLED')) {
    return <p class="empty">The brokers have no authorizer, so every client may do everything.</p>
  }
  const create = (values: Values) => {
    const resourceName = values.resourceType === 'cluster' ? 'kafka-cluster' : values.resourceName
    if (!resourceName) throw new Error(`Name the ${values.resourceType}, or write * for all`)
    return change('create-acl', { ...values, resourceName } as Acl)
  }
  return (
    <List
      reading={reading}
      columns={aclColumns}
      keyOf={(acl) => JSON.stringify(acl)}
      bulk={{
        noun: 'ACL',
        nameOf: describeAcl,
        isAllowed: can('alter', 'cluster'),
        actions: [
          {
            label: 'Delete ACLs',
            warning: 'Permissions change at once, perhaps also your own.',
            apply: (acl) => change('delete-acl', acl as Acl),
          },
        ],
      }}
      search="Search ACLs"
      empty="There are no ACLs."
    >
      <AclPreset />
      <Action label="Create ACL" isAllowed={can('alter', 'cluster')} onSubmit={create}>
        <div class="row">
          <Field label="Principal" name="principal" defaultValue="User:" pattern=".+:.+" required />
          <Choice label="Permission" name="permission" of={['allow', 'deny']} />
          <Choice label="Operation" name="operation" of={operations} />
        </div>
        <div class="row">
          <Choice label="Type" name="resourceType" of={['topic', 'group', 'cluster', 'transactional-id']} />
          <Field label="Resource" name="resourceName" placeholder="* for all" />
          <Choice label="Pattern" name="patternType" of={['literal', 'prefixed']} />
        </div>
        <Field label="Host" name="host" defaultValue="*" required />
      </Action>
    </List>
  )
}

const userColumns: readonly Column<ResultOf<'users'>['rows'][number]>[] = [
  { title: 'User', sort: 'user', look: 'grow', cell: ({ user }) => <Name of={user} /> },
  { title: 'Mechanism', cell: ({ mechanism }) => mechanism },
  { title: 'Iterations', look: 'number wide', cell: ({ iterations }) => exact(iterations) },
  {
    title: '',
    cell: (row) => (
      <Action
        label="Delete"
        isAllowed={can('alter', 'cluster')}
        look="plain"
        title={`Delete the password of ${row.user}`}
        isDanger
        onSubmit={() => change('delete-password', row as InputOf<'delete-password'>)}
      />
    ),
  },
]

function Users() {
  return (
    <List
      reading={useRead('users', listParams())}
      columns={userColumns}
      keyOf={(row) => row.mechanism + row.user}
      search="Search users"
      empty="There are no SCRAM users."
    >
      <Action
        label="Set password"
        isAllowed={can('alter', 'cluster')}
        title="Create a user or change a password"
        onSubmit={(values) => change('set-password', values as InputOf<'set-password'>)}
      >
        <Field label="User" name="user" required />
        <Field label="Password" name="password" type="password" autocomplete="new-password" required />
        <Choice label="Mechanism" name="mechanism" of={['SCRAM-SHA-512', 'SCRAM-SHA-256']} />
      </Action>
    </List>
  )
}

const quotaColumns: readonly Column<ResultOf<'quotas'>['rows'][number]>[] = [
  { title: 'For', sort: 'who', look: 'grow', cell: ({ who }) => <Name of={who} /> },
  { title: 'Quota', sort: 'quota', look: 'code', cell: ({ quota }) => quota },
  {
    title: 'Limit',
    look: 'number',
    cell: ({ quota, value }) => (quota.endsWith('byte_rate') ? `${size(value)}/s` : exact(value)),
  },
  {
    title: '',
    cell: ({ entity, who, quota }) => (
      <Action
        label="Delete"
        isAllowed={can('alter-configs', 'cluster')}
        look="plain"
        title={`Delete ${quota} of ${who}`}
        isDanger
        onSubmit={() => change('set-quota', { entity, quota })}
      />
    ),
  },
]

function Quotas() {
  const set = ({ type = '', name, quota = '', value }: Values) =>
    change('set-quota', { entity: { [type]: name || null }, quota, value })
  return (
    <List
      reading={useRead('quotas', listParams())}
      columns={quotaColumns}
      keyOf={(row) => row.who + row.quota}
      search="Search quotas"
      empty="There are no quotas."
    >
      <Action label="Set quota" isAllowed={can('alter-configs', 'cluster')} onSubmit={set}>
        <div class="row">
          <Choice label="For" name="type" of={['user', 'client-id', 'ip']} />
          <Field label="Name" name="name" placeholder="the default for all" />
        </div>
        <div class="row">
          <Choice label="Quota" name="quota" of={quotas} />
          <Field label="Limit" name="value" placeholder="a number, or a size such as 10MB" required />
        </div>
      </Action>
    </List>
  )
}

export function Security() {
  const tab = param('tab')
  return (
    <>
      <Heading title="Access" />
      <Tabs of={{ '': 'ACLs', users: 'Users', quotas: 'Quotas' }} />
      {tab === 'users' ? <Users /> : tab === 'quotas' ? <Quotas /> : <Acls />}
    </>
  )
}
