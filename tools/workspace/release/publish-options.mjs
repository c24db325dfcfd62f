import { resolve } from 'node:path'
import { CommandError, parseArguments } from './command.mjs'

const USAGE = `usage: pnpm release:publish --registry URL [--tag NAME] [--tarballs DIRECTORY] [--dry-run] [--rehearsal]

Publishes every package that the registry does not have yet.

  --registry   The registry to publish to. There is no default.
  --tag        The dist-tag of the new versions. The default is latest.
  --tarballs   Publishes the output of pnpm release:pack instead of packing again.
  --dry-run    Checks, packs and lists the packages, but publishes nothing.
  --rehearsal  Allows uncommitted changes and pending changesets. The registry must be on this machine.`

const LOOPBACK_HOSTS = ['127.0.0.1', '[::1]', 'localhost']

export function readPublishOptions(args) {
  const options = {
    registry: { type: 'string' },
    tag: { type: 'string', default: 'latest' },
    tarballs: { type: 'string' },
    'dry-run': { type: 'boolean', default: false },
    rehearsal: { type: 'boolean', default: false },
  }
  const { values } = parseArguments(USAGE, { args, options })
  if (!values.registry) throw new CommandError(`--registry is required\n${USAGE}`)
  const url = URL.canParse(values.registry) ? new URL(values.registry) : undefined
  if (url?.username || url?.password) throw new CommandError('--registry must not contain a login; use npm login')
  const isLoopback = LOOPBACK_HOSTS.includes(url?.hostname)
  if (url?.protocol !== 'https:' && !(url?.protocol === 'http:' && isLoopback))
    throw new CommandError(`--registry must be an https URL, or an http URL on this machine: ${values.registry}`)
  if (values.rehearsal && !isLoopback)
    throw new CommandError(`--rehearsal needs a registry on this machine, and ${url.host} is not one`)
  return {
    registry: url.href.endsWith('/') ? url.href : `${url.href}/`,
    tag: values.tag,
    tarballs: values.tarballs === undefined ? undefined : resolve(values.tarballs),
    isDryRun: values['dry-run'],
    isRehearsal: values.rehearsal,
  }
}
