/** Each of these global enhancers would break the routes of the process, if it applied to them. */
import {
  Catch,
  Injectable,
  Module,
  Scope,
  UnauthorizedException,
  ValidationPipe,
  type ArgumentsHost,
  type CallHandler,
  type ExecutionContext,
  type MiddlewareConsumer,
} from '@nestjs/common';
import { APP_FILTER, APP_GUARD, APP_INTERCEPTOR, APP_PIPE, BaseExceptionFilter } from '@nestjs/core';
import { map } from 'rxjs';

const headersOf = (host: ArgumentsHost) => host.switchToHttp().getRequest().headers;

export const requireKey = (header: string) => (request, _response, next) =>
  next(request.headers[header] === 'wrong' ? new UnauthorizedException(`Wrong ${header}`) : undefined);

@Injectable()
class KeyGuard {
  canActivate(context: ExecutionContext) {
    return headersOf(context)['x-guard-key'] !== 'wrong';
  }
}

@Injectable({ scope: Scope.REQUEST })
class EnvelopeInterceptor {
  intercept(context: ExecutionContext, next: CallHandler) {
    return 'x-envelope' in headersOf(context) ? next.handle().pipe(map((data) => ({ data }))) : next.handle();
  }
}

@Catch()
class EverythingFilter extends BaseExceptionFilter {
  override catch(error: unknown, host: ArgumentsHost) {
    if (!('x-catch' in headersOf(host))) return super.catch(error, host);
    host.switchToHttp().getResponse().status(500).send({ by: 'filter of everything' });
  }
}

@Module({
  providers: [
    { provide: APP_GUARD, useClass: KeyGuard },
    { provide: APP_INTERCEPTOR, useClass: EnvelopeInterceptor },
    { provide: APP_FILTER, useClass: EverythingFilter },
    { provide: APP_PIPE, useValue: new ValidationPipe({ transform: true, whitelist: true }) },
  ],
})
export class GlobalsModule {
  configure(consumer: MiddlewareConsumer) {
    consumer.apply(requireKey('x-module-key')).forRoutes('*');
  }
}
