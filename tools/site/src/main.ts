import { join, resolve } from 'node:path'
import { workspaceFolder } from '@ottla/rig'
import { Command, InvalidArgumentError } from 'commander'
import { PUBLIC_MODULES } from './api/public-modules.ts'
import { buildSite } from './build-site.ts'
import { serveSite } from './serve-site.ts'

export async function main(argv: string[]): Promise<number> {
  const root = workspaceFolder()
  const options = new Command('pnpm site')
    .description('Builds the documentation site. Fails if a link or an anchor is broken.')
    .option('--out <directory>', 'the output directory; an earlier site in it is replaced', join(root, 'site'))
    .option('--serve', 'serve the site on 127.0.0.1 after building it')
    .option('--port <port>', 'the port for --serve; 0 picks a free one', parsePort, 4000)
    .parse(argv, { from: 'user' })
    .opts<{ out: string; serve?: true; port: number }>()

  const out = resolve(options.out)
  const pages = await buildSite({ root, out, modules: PUBLIC_MODULES })
  console.log(`Wrote ${pages} pages. The home page is ${join(out, 'index.html')}`)
  if (options.serve) console.log(`Serving on ${(await serveSite(out, options.port)).url} until you press Ctrl-C.`)
  return 0
}

function parsePort(value: string): number {
  if (!/^\d+$/.test(value) || Number(value) > 65535) throw new InvalidArgumentError('Use an integer from 0 to 65535.')
  return Number(value)
}
