import { type Admin, succeeded } from '@ottla/client'
import { alterSettings, compareText } from '@ottla/operations'
import { NodeRandom } from '@ottla/platform/node'
import { newUuid } from '@ottla/storage/format'
import { UsageError } from '../../errors/report.ts'
import { print, printLines } from '../../output/print-text.ts'
import { flagTool, toBothStreams } from '../runner/flag-tool.ts'
import type { Flags } from '../runner/flags.ts'
import { ACCESS_FLAGS, accessOf, withToolClient } from '../runner/tool-client.ts'

const SETTINGS = { interval: 'interval.ms', match: 'match', metrics: 'metrics' }

export const main = flagTool({
  about: 'Manage client metrics subscriptions (KIP-714).',
  flags: {
    ...ACCESS_FLAGS,
    list: 'list the subscriptions',
    describe: 'show one subscription, or all',
    alter: 'create or change a subscription; an empty value resets a setting',
    delete: 'delete a subscription',
    'name <name>': 'the subscription',
    'generate-name': 'with --alter: generate a name',
    'interval <ms>': 'how often clients push metrics',
    'match <name=regex,...>': 'the clients that the subscription applies to',
    'metrics <prefix,...>': 'the prefixes of the metrics to push',
  },
  onFailure: toBothStreams('Error while executing client metrics command : ', 1),
  async run(flags) {
    const action = flags.exactlyOne(['list', 'describe', 'alter', 'delete'])
    if (action === 'alter') flags.exactlyOne(['name', 'generate-name'])
    else flags.exclude(action, ['generate-name', ...Object.keys(SETTINGS), ...(action === 'list' ? ['name'] : [])])
    if (action === 'delete') flags.required('name')
    if (!/^-?\d*$/.test(flags.text('interval') ?? ''))
      throw new UsageError('--interval takes an integer, or nothing to reset it')
    await withToolClient(accessOf(flags), ({ admin }) => actions[action](admin, flags))
  },
})

const namesOf = async (admin: Admin) =>
  (await admin.configs.resources(['client-metrics'])).map(({ name }) => name).sort()
const resourceOf = (name: string) => ({ type: 'client-metrics', name }) as const

const actions = {
  list: async (admin: Admin) => print((await namesOf(admin)).join('\n')),

  async describe(admin: Admin, flags: Flags) {
    const [names, asked] = [await namesOf(admin), flags.text('name')]
    if (asked !== undefined && !names.includes(asked)) {
      return print(`The client metric resource ${asked} doesn't exist and doesn't have dynamic config.`)
    }
    const resources = (asked === undefined ? names : [asked]).map(resourceOf)
    for (const { resource, settings } of succeeded(await admin.configs.describe(resources))) {
      const lines = settings.map(({ name, value }) => `  ${name}=${value ?? ''}`).sort(compareText)
      printLines([`Client metrics configs for ${resource.name} are:`, ...lines])
    }
  },

  async alter(admin: Admin, flags: Flags) {
    const name = flags.text('name') ?? newUuid(new NodeRandom())
    const changes = Object.entries(SETTINGS)
      .filter(([flag]) => flags.has(flag))
      .map(([flag, setting]) => [setting, flags.all(flag).join() || undefined] as const)
    await alterSettings(admin, resourceOf(name), new Map(changes))
    print(`Altered client metrics config for ${name}.`)
  },

  async delete(admin: Admin, flags: Flags) {
    const name = flags.required('name')
    await alterSettings(admin, resourceOf(name), new Map(Object.values(SETTINGS).map((one) => [one, undefined])))
    print(`Deleted client metrics config for ${name}.`)
  },
}
