import { findGroups } from '@ottla/operations'
import { namesIn, TYPES } from '../../groups/list-groups.ts'
import { print } from '../../output/print-text.ts'
import { flagTool, toBothStreams } from '../runner/flag-tool.ts'
import { ACCESS_FLAGS, accessOf, withToolClient } from '../runner/tool-client.ts'

export const main = flagTool({
  about: 'List groups of all types.',
  flags: {
    ...ACCESS_FLAGS,
    list: 'list the groups; required',
    'group-type <type>': 'only classic, consumer, share or streams groups',
    'protocol <type>': 'only groups of this protocol type',
    consumer: 'only consumer groups, of either protocol',
    share: 'only share groups',
    streams: 'only streams groups',
  },
  onFailure: toBothStreams('Error while executing groups command : ', 1),
  async run(flags) {
    flags.exactlyOne(['list'])
    const kind = flags.atMostOne(['consumer', 'share', 'streams'])
    if (kind !== undefined) flags.exclude(kind, ['group-type', 'protocol'])
    const types = namesIn('--group-type', kind === 'consumer' ? undefined : (kind ?? flags.text('group-type')), TYPES)
    const protocol = flags.text('protocol')
    await withToolClient(accessOf(flags), async ({ admin }) => {
      const groups = await findGroups(admin, { protocol, consumersOnly: kind === 'consumer' })
      const rows = groups.filter(({ type }) => types.length === 0 || types.includes(type))
      const width = rows.reduce((widest, { groupId }) => Math.max(widest, groupId.length), 20)
      const line = (...cells: string[]) => cells.map((cell) => cell.padEnd(width)).join(' ')
      print(line('GROUP', 'TYPE', 'PROTOCOL'))
      for (const { groupId, type, protocolType } of rows) print(`${line(groupId, type, protocolType)} `)
    })
  },
})
