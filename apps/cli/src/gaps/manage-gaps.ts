import { exitCode } from '@ottla/app-kit/exit-code'
import { explainDenial } from '@ottla/client'
import {
  type GapService,
  type GapSource,
  linkGapSource,
  type OpenGap,
  restGapSource,
  withoutDuplicateGaps,
} from '@ottla/operations'
import { messageOf } from '@ottla/platform'
import { type ClusterAccess, withClient } from '../connection/cluster-access.ts'
import type { ConnectAccess } from '../connection/connect-api.ts'
import { isForbidden, isRefused, serviceRequest } from '../connection/service-request.ts'
import { InputError, UsageError } from '../errors/user-errors.ts'
import { type OutputFormat, printOutcome, printRows } from '../output/format.ts'
import { printNotice } from '../output/status-line.ts'
import { findServiceAccess } from '../profile/service-access.ts'

interface GapOptions extends ClusterAccess, Partial<ConnectAccess> {
  readonly service?: GapService
  readonly of?: string
  readonly all?: boolean
  readonly profile?: string
  readonly output: OutputFormat
}

export async function listGaps(options: GapOptions): Promise<void> {
  const gaps = await findGaps(options)
  if (options.output !== 'table') return printRows(gaps, [], options.output)
  if (gaps.length === 0) return printNotice('no open gaps were found')
  const rows = gaps.map((gap) => ({
    ...gap,
    of: gap.owner,
    certain: gap.isCertain ? 'yes' : 'no',
    since: gap.firstMs > 0 ? new Date(gap.firstMs).toISOString() : '-',
  }))
  printRows(rows, ['id', 'service', 'of', 'code', 'certain', 'since'], 'table')
  process.stdout.write('\n')
  // The readers of one topic often have the same gap.
  printRows([...new Map(rows.map((row) => [row.id + row.message, row])).values()], ['id', 'message'], 'table')
}

export async function acknowledgeGaps(ids: readonly string[], options: GapOptions): Promise<void> {
  if (options.all ? ids.length > 0 || options.of === undefined : ids.length === 0)
    throw new UsageError('give the ids of the gaps, or --all --of NAME')
  const open = await findGaps(options)
  const services = new Set(open.map(({ service }) => service))
  if (options.all && services.size === 0) return printNotice(`no open gaps of ${options.of} were found`)
  if (options.all && services.size > 1)
    throw new UsageError(`several are named ${options.of}; choose one with --service ${[...services].join(' or ')}`)
  const chosen = (options.all ? open.map(({ id }) => id) : ids).map((id) => {
    const [gap, ...others] = open.filter((one) => one.id === id)
    if (gap === undefined) throw new InputError(`there is no open gap ${id}; ottla gaps lists them`)
    if (others.length === 0) return gap
    const owners = [gap, ...others].map(({ service, owner }) => `--service ${service} --of ${owner}`)
    throw new UsageError(`several have the gap ${id}; choose one with ${owners.join(', or ')}`)
  })
  for (const gap of chosen) await withSource(gap.service, options, (source) => source.acknowledge(gap))
  const summary = chosen.map(({ code, owner, subject }) => `acknowledged ${code} of ${owner}: ${subject}`).join('\n')
  printOutcome(summary, chosen, options.output)
}

/** Asks each service. One that fails does not hide the gaps of the others, but sets the exit code, unless the user may not see it. */
async function findGaps(options: GapOptions): Promise<OpenGap[]> {
  if (options.url !== undefined && (options.service ?? 'links') === 'links')
    throw new UsageError('--url needs --service connect, tables or sql')
  const services = options.service ? [options.service] : (['connect', 'tables', 'sql', 'links'] as const)
  const lists = services.map((service) =>
    withSource(service, options, (source) => source.list()).catch((error: unknown) => {
      if (options.service !== undefined) throw error
      if (isForbidden(error)) {
        printNotice(`${service} was not checked: ${explainDenial(error) ?? messageOf(error)}`)
        return []
      }
      // Few installations run every service.
      const isAbsent = service !== 'links' && findServiceAccess(service, options).isDefault && isRefused(error)
      printNotice(
        `${service} was not checked: ${isAbsent ? 'it does not run at its default address' : (explainDenial(error) ?? messageOf(error))}`,
      )
      if (!isAbsent) process.exitCode = exitCode.failed
      return []
    }),
  )
  return withoutDuplicateGaps((await Promise.all(lists)).flat().filter(({ owner }) => owner === (options.of ?? owner)))
}

function withSource<T>(service: GapService, options: GapOptions, use: (source: GapSource) => Promise<T>): Promise<T> {
  if (service === 'links') return withClient(options, (client) => use(linkGapSource(client)))
  return use(
    restGapSource(service, serviceRequest(service, findServiceAccess(service, options), `--service ${service} --url`)),
  )
}
