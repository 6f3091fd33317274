import {
  ConfigurableModuleBuilder,
  Controller,
  Get,
  Global,
  Inject,
  Injectable,
  Logger,
  Module,
  Optional,
  Scope,
} from '@nestjs/common';
import { INQUIRER, LazyModuleLoader, ModuleRef, REQUEST, RouterModule } from '@nestjs/core';
import { Metrics } from '#service-kit/metrics/metrics.js';
import { ByPropertyController } from './by-property.js';
import { Cats } from './cats.js';
import { Owners } from './owners.js';

const { ConfigurableModuleClass, MODULE_OPTIONS_TOKEN } = new ConfigurableModuleBuilder().build();

@Global()
@Module({
  providers: [
    { provide: 'FOOD', inject: [MODULE_OPTIONS_TOKEN], useFactory: ({ food }) => Promise.resolve(food) },
    { provide: 'MEAL', useExisting: 'FOOD' },
  ],
  exports: ['MEAL'],
})
class FoodModule extends ConfigurableModuleClass {}

@Module({ providers: [{ provide: 'NAP', useValue: 'long' }] })
class LazyModule {}

@Injectable({ scope: Scope.REQUEST })
class Visit {
  constructor(@Inject(REQUEST) readonly request) {}
}

@Injectable({ scope: Scope.TRANSIENT })
class Tag {
  constructor(@Inject(INQUIRER) readonly parent) {}
}

/** The bundle has another class of this name. */
@Injectable()
class Health {
  readonly name = Health.name;
}

@Controller()
class ProvidersController {
  constructor(
    private readonly cats: Cats,
    private readonly tag: Tag,
    private readonly moduleRef: ModuleRef,
    private readonly lazy: LazyModuleLoader,
    private readonly metrics: Metrics,
    @Inject('MEAL') private readonly meal: string,
    @Optional() @Inject('ABSENT') private readonly absent = 'default',
  ) {}

  @Get()
  async show() {
    return {
      cycle: this.cats.owners.cats.name,
      names: [this.moduleRef.get(Owners).name, this.moduleRef.get(Health).name],
      inquirer: this.tag.parent.constructor.name,
      lazy: (await this.lazy.load(() => LazyModule)).get('NAP'),
      hasMetrics: this.metrics instanceof Metrics,
      meal: this.meal,
      absent: this.absent,
    };
  }
}

@Controller('scope')
class ScopeController {
  constructor(private readonly visit: Visit) {}

  @Get()
  show() {
    return this.visit.request.query;
  }
}

@Module({
  imports: [
    FoodModule.registerAsync({ useFactory: () => ({ food: 'fish' }) }),
    RouterModule.register([{ path: 'providers', module: ProvidersModule }]),
  ],
  controllers: [ProvidersController, ScopeController, ByPropertyController],
  providers: [Cats, Owners, Visit, Tag, Health],
})
export class ProvidersModule {
  onApplicationShutdown() {
    new Logger('ProvidersModule').log('asleep');
  }
}
