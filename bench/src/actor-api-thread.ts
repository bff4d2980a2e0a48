// The jobs of `actor-api` behind comlink.
import { workerData } from 'node:worker_threads'
import { expose } from 'comlink'
import * as jobs from './actor-api-jobs.ts'

expose(jobs, workerData)
