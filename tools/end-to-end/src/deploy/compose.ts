import { spawnSync } from 'node:child_process'
import { runTool } from './run-tool.ts'

/** The fields of a compose service that this tool reads. */
export interface Service {
  readonly image: string
  readonly build?: { readonly target: string }
  readonly environment: Readonly<Record<string, string>>
  readonly depends_on?: Readonly<Record<string, unknown>>
  readonly tmpfs: readonly string[]
  readonly volumes?: readonly { readonly target: string }[]
}

/** Whether docker-compose 2 or later is installed. Version 1, which Debian 12 ships, cannot read the compose files. */
export function hasCompose(): boolean {
  const { status, stdout } = spawnSync('docker-compose', ['version', '--short'], { encoding: 'utf8' })
  return status === 0 && !stdout.startsWith('1.')
}

/** Validates a file of deploy/compose, and returns its services with all anchors resolved. */
export async function readComposeFile(name: string): Promise<Record<string, Service>> {
  const args = ['--file', `deploy/compose/${name}.yaml`, 'config', '--format', 'json']
  return JSON.parse(await runTool('docker-compose', args)).services
}
