import { parseAllDocuments } from 'yaml'
import { runTool } from './run-tool.ts'

export const CHART = 'deploy/helm/ottla'
/** The examples in the chart's ci/ folder. */
export const EXAMPLES = ['combined', 'separate', 'secured'] as const

type Labels = Readonly<Record<string, string>>

/** The fields of Kubernetes objects that this tool reads. */
export interface Manifest {
  readonly kind: string
  readonly metadata: { readonly name: string; readonly namespace: string; readonly annotations?: Labels }
  readonly data?: Labels
  readonly spec: {
    readonly replicas: number
    readonly serviceName?: string
    readonly selector: Labels
    readonly volumeClaimTemplates?: readonly { readonly metadata: { readonly name: string } }[]
    readonly template: {
      readonly metadata: { readonly labels: Labels; readonly annotations: Labels }
      readonly spec: {
        readonly securityContext: { readonly runAsUser: number; readonly runAsGroup: number }
        readonly initContainers: readonly PodContainer[]
        readonly containers: readonly [PodContainer]
        readonly volumes: readonly PodVolume[]
      }
    }
  }
}

export interface PodContainer {
  readonly image: string
  readonly args: readonly string[]
  readonly env?: readonly { name: string; value?: string; valueFrom?: { fieldRef: { fieldPath: string } } }[]
  readonly volumeMounts: readonly { name: string; mountPath: string; readOnly?: boolean }[]
  readonly ports: readonly { name: string; containerPort: number }[]
  readonly readinessProbe: Probe
  readonly livenessProbe: Probe
}

export interface Probe {
  readonly httpGet: { readonly path: string; readonly port: string }
  readonly timeoutSeconds: number
}

export interface PodVolume {
  readonly name: string
  readonly configMap?: { readonly name: string }
  readonly secret?: { readonly secretName: string; readonly items?: readonly { key: string; path: string }[] }
  readonly projected?: unknown
}

export function valuesFlag(example: (typeof EXAMPLES)[number]): string {
  return `--values=${CHART}/ci/${example}-values.yaml`
}

/** Renders the Helm chart. `overrides` use the syntax of `helm --set`. */
export async function renderChart(example: (typeof EXAMPLES)[number], ...overrides: string[]): Promise<Manifest[]> {
  const flags = [valuesFlag(example), ...overrides.map((override) => `--set=${override}`)]
  const yaml = await runTool('helm', ['template', 'ottla', CHART, '--namespace=kafka', ...flags])
  return parseAllDocuments(yaml).flatMap((document) => {
    if (document.errors.length > 0) throw document.errors[0]
    return document.toJS() ?? []
  })
}

export function findManifest(manifests: readonly Manifest[], kind: string, name: string): Manifest {
  const found = manifests.find((manifest) => manifest.kind === kind && manifest.metadata.name === name)
  if (found === undefined) throw new Error(`the chart has no ${kind} named ${name}`)
  return found
}
