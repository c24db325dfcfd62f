import { archive } from './archive.ts'
import { cluster } from './cluster.ts'
import { integration } from './integration.ts'
import { liveView } from './live-view.ts'
import { processor } from './processor.ts'
import { queue } from './queue.ts'
import { replica } from './replica.ts'
import { service } from './service.ts'

export const jobs = [service, processor, queue, replica, liveView, archive, cluster, integration]
