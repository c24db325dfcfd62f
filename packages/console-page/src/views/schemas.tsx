import type { InputOf, ResultOf } from '@ottla/console/api'
import { go, here, href, param, params } from '../address.ts'
import { Code, Difference } from '../parts/code.tsx'
import { Action, Area, Choice, Field, pairsOf, type Values } from '../parts/form.tsx'
import { indentedJson } from '../parts/json-layout.ts'
import { Heading, Loaded, Name } from '../parts/layout.tsx'
import { type Column, List, listParams } from '../parts/table.tsx'
import { change, useRead } from '../server.ts'
import { state } from '../state.ts'

const columns: readonly Column<ResultOf<'subjects'>['rows'][number]>[] = [
  {
    title: 'Subject',
    sort: 'subject',
    look: 'grow',
    cell: ({ subject }) => <Name of={subject} to={href('/subject', { name: subject })} />,
  },
  { title: 'Format', cell: ({ schemaType }) => schemaType },
  { title: 'Version', look: 'number', cell: ({ version }) => version },
  { title: 'Id', look: 'number', cell: ({ id }) => id },
]

function referenceOf([name, target]: [string, string]) {
  const [, subject, version] = /^(.+):(\d+)$/.exec(target) ?? []
  if (subject === undefined) throw new Error(`'${target}' is not subject:version`)
  return { name, subject, version: Number(version) }
}

async function register({ subject = '', schemaType, schema, references }: Values): Promise<string> {
  const input = { subject: subject.trim(), schemaType, schema, references: pairsOf(references).map(referenceOf) }
  const { version } = await change('register-schema', input as InputOf<'register-schema'>)
  go(href('/subject', { name: input.subject, version }))
  return `The schema is version ${version} of ${input.subject}`
}

/** The form for registering a schema. If `from` is set, the form is prefilled with that schema version. */
function RegisterSchema({ subject = '', from }: { subject?: string; from?: ResultOf<'subject'>['shown'] }) {
  const references = from?.references.map((one) => `${one.name}=${one.subject}:${one.version}`)
  return (
    <Action label={from ? 'New version' : 'Register schema'} look="primary" onSubmit={register}>
      <div class="row">
        <Field label="Subject" name="subject" placeholder="orders-value" defaultValue={subject} required />
        <Choice
          label="Format"
          name="schemaType"
          of={['AVRO', 'PROTOBUF', 'JSON']}
          initial={from?.schemaType ?? 'AVRO'}
        />
      </div>
      <Area label="Schema" name="schema" rows={14} defaultValue={from ? textOf(from) : ''} required />
      <Area
        label="References"
        name="references"
        rows={2}
        placeholder="name=subject:version"
        defaultValue={references?.join('\n') ?? ''}
      />
    </Action>
  )
}

export function Subjects() {
  return (
    <>
      <Heading title="Schemas">{state.session?.hasRegistry && <RegisterSchema />}</Heading>
      {state.session?.hasRegistry ? (
        <SubjectList />
      ) : (
        <p class="empty">
          No schema registry is connected. Start the broker with <code>--with schema-registry</code>, or the console
          with <code>--registry URL</code>.
        </p>
      )}
    </>
  )
}

function SubjectList() {
  return (
    <List
      reading={useRead('subjects', listParams(), false)}
      columns={columns}
      search="Search subjects"
      empty="There are no schemas yet."
    />
  )
}

const textOf = ({ schema, schemaType }: ResultOf<'subject'>['shown']) =>
  schemaType === 'PROTOBUF' ? schema.trimEnd() : indentedJson(schema)

export function Subject() {
  const reading = useRead('subject', params('name', 'version', 'against'), false)
  const { shown, compatibilityLevel } = reading.data ?? {}
  return (
    <>
      <Heading
        title={param('name')}
        under={['Schemas', '/schemas']}
        note={shown && `${shown.schemaType} · id ${shown.id} · compatibility ${compatibilityLevel}`}
      >
        {shown && <RegisterSchema subject={param('name')} from={shown} />}
      </Heading>
      <Loaded reading={reading}>
        {({ versions, shown, before }) => (
          <>
            <div class="query" key={`${shown.version}/${before?.version}`}>
              <Choice
                label="Version"
                name="version"
                of={versions.map(String)}
                initial={`${shown.version}`}
                onPick={(version) => go(here({ version, against: '' }))}
              />
              <Choice
                label="Differences from"
                name="against"
                of={[['0', 'None'], ...versions.map(String)]}
                initial={`${before?.version ?? 0}`}
                onPick={(against) => go(here({ against }))}
              />
            </div>
            {before ? (
              <Difference before={textOf(before)} after={textOf(shown)} />
            ) : (
              <Code text={shown.schema} isJson={shown.schemaType !== 'PROTOBUF'} />
            )}
          </>
        )}
      </Loaded>
    </>
  )
}
