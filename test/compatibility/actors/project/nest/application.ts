// The providers of a NestJS application. `run` appends the manual's class `Actors`.
// biome-ignore-all lint/correctness/noUnusedImports: the appended class uses them.
import { Injectable } from '@nestjs/common'
import { System } from 'actorlog/actors'
import { Bank } from './till'

@Injectable()
export class BankService {
  charge(): string {
    return 'the provider'
  }
}
