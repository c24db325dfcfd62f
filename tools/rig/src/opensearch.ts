import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { AppProcess } from './apps/app-process.ts'
import { runProgram } from './child-program.ts'
import { freePorts } from './free-port.ts'
import { findJava, openSearchArchive } from './java.ts'
import { QUICK_START_FLAGS } from './kafka-program.ts'
import { ToolError } from './tool-error.ts'

const VERSION = '3.6.0'

/** Starts one OpenSearch node without logins. Maven downloads it on first use. */
export async function startOpenSearch() {
  const directory = mkdtempSync(join(tmpdir(), 'ottla-opensearch-'))
  const archive = join(await openSearchArchive(VERSION), `opensearch-${VERSION}.zip`)
  const unzip = await runProgram('unzip', ['-q', archive, '-d', directory])
  if (unzip.code !== 0) throw new ToolError(`could not unpack ${archive}: ${unzip.stderr}`)
  const home = join(directory, `opensearch-${VERSION}`)
  const [port, transportPort] = await freePorts(2)
  // OpenSearch does not run as root.
  const isRoot = process.getuid?.() === 0
  if (isRoot) await runProgram('chown', ['-R', 'nobody', directory])
  const [file, ...args] = [
    ...(isRoot ? ['setpriv', '--reuid=nobody', '--regid=nogroup', '--clear-groups'] : []),
    (await findJava()).java,
    ...['-Xmx512m', ...QUICK_START_FLAGS, `-javaagent:${home}/agent/opensearch-agent.jar`, '-Dlog4j2.disable.jmx=true'],
    ...[`-Dopensearch.path.home=${home}`, `-Dopensearch.path.conf=${home}/config`, '-cp', `${home}/lib/*`],
    ...['org.opensearch.bootstrap.OpenSearch', '-Ediscovery.type=single-node', '-Enetwork.host=127.0.0.1'],
    ...[
      `-Ehttp.port=${port}`,
      `-Etransport.port=${transportPort}`,
      '-Ecluster.routing.allocation.disk.threshold_enabled=false',
    ],
  ]
  const server = new AppProcess('OpenSearch', file!, args)
  await server.printed(/\] started/, 600_000)
  return {
    url: `http://127.0.0.1:${port}`,
    stop: () => server.kill().then(() => rmSync(directory, { recursive: true })),
  }
}
