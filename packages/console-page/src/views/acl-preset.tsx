import type { InputOf } from '@ottla/console/api'
import { useState } from 'preact/hooks'
import { counted } from '../parts/figures.ts'
import { Action, Choice, Field, type Values } from '../parts/form.tsx'
import { can } from '../permissions.ts'
import { change } from '../server.ts'

type Preset = InputOf<'grant-access'>['preset']

const presets = [
  ['producer', 'Producer'],
  ['consumer', 'Consumer'],
  ['streams', 'Streams application'],
] as const
const idLabels = { producer: 'Transactional id (optional)', consumer: 'Group', streams: 'Application id' }
const effects = {
  producer: 'Allows write and describe on the topics and on the transactional id.',
  consumer: 'Allows read and describe on the topics, and read on the group.',
  streams:
    'Allows reading the input, writing the output, and using and deleting the group. The application may also create, configure, read, write and delete the topics, see the groups, and use the transactional ids, that start with its id and a dash.',
}

async function grant({ topics = '', outputTopics = '', id = '', ...values }: Values): Promise<string> {
  const namesIn = (text: string) => text.split(/[\s,]+/).filter(Boolean)
  const names = { topics: namesIn(topics), outputTopics: namesIn(outputTopics), id: id.trim() || undefined }
  const { count } = await change('grant-access', { ...values, ...names } as InputOf<'grant-access'>)
  return `Created ${counted(count, 'ACL')}`
}

/** Creates all the ACLs that one kind of client needs. */
export function AclPreset() {
  const [preset, setPreset] = useState<Preset>('producer')
  const isStreams = preset === 'streams'
  return (
    <Action
      label="Grant access"
      title="Grant access with a preset"
      isAllowed={can('alter', 'cluster')}
      onSubmit={grant}
    >
      <div class="row">
        <Choice label="Preset" name="preset" of={presets} initial={preset} onPick={(one) => setPreset(one as Preset)} />
        <Field label="Principal" name="principal" defaultValue="User:" required />
      </div>
      <Field label={isStreams ? 'Input topics' : 'Topics'} name="topics" placeholder="orders, payments" required />
      {isStreams && <Field label="Output topics" name="outputTopics" />}
      <div class="row">
        <Field label={idLabels[preset]} name="id" required={preset !== 'producer'} />
        <Choice label="Pattern" name="patternType" of={['literal', 'prefixed']} />
      </div>
      <p class="faint">{effects[preset]}</p>
    </Action>
  )
}
