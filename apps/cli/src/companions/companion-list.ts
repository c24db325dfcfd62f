import type { CompanionKind } from './companion.ts'

/** What `--with` can run. Each is loaded only when it is asked for. They stop in reverse order. */
export const companionKinds: ReadonlyMap<string, CompanionKind> = new Map<string, CompanionKind>([
  [
    'schema-registry',
    {
      defaultAddress: '127.0.0.1:8081',
      label: 'schemas on',
      hasOwnLogin: true,
      start: async (context) => (await import('./registry-beside.ts')).startRegistryBeside(context),
    },
  ],
  [
    'rest',
    {
      defaultAddress: '127.0.0.1:8082',
      label: 'rest on',
      hasOwnLogin: false,
      start: async (context) => (await import('./rest-beside.ts')).startRestBeside(context),
    },
  ],
  [
    'connect',
    {
      defaultAddress: '127.0.0.1:8083',
      label: 'connect on',
      hasOwnLogin: true,
      start: async (context) => (await import('./connect-beside.ts')).startConnectBeside(context),
    },
  ],
  [
    'console',
    {
      defaultAddress: '127.0.0.1:8080',
      label: 'console on',
      hasOwnLogin: false,
      start: async (context) => (await import('./console-beside.ts')).startConsoleBeside(context),
    },
  ],
])
