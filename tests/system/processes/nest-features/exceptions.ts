import * as nest from '@nestjs/common';
import {
  Body,
  Catch,
  ConflictException,
  Controller,
  Get,
  HttpException,
  Module,
  Param,
  Post,
  Res,
  UseFilters,
  UseGuards,
  type ArgumentsHost,
} from '@nestjs/common';
import { APP_FILTER, BaseExceptionFilter } from '@nestjs/core';
import { UserGuard } from '#service-kit/http/user-guard.js';

class HairballError extends Error {}
class NoMoreLivesException extends HttpException {
  constructor() {
    super('All nine are used', 410, { cause: new Error('secret') });
  }
}

@Catch(HairballError)
class HairballFilter {
  catch(_error: HairballError, host: ArgumentsHost) {
    host.switchToHttp().getResponse().status(418).send({ by: 'global filter' });
  }
}

@Catch(HttpException)
class RouteFilter {
  catch(error: HttpException, host: ArgumentsHost) {
    host.switchToHttp().getResponse().status(error.getStatus()).send({ by: 'route filter' });
  }
}

@Catch()
class InheritingFilter extends BaseExceptionFilter {
  override catch(error: unknown, host: ArgumentsHost) {
    host.switchToHttp().getResponse().header('X-Filter', 'seen');
    super.catch(error, host);
  }
}

const errors = {
  hairball: () => new HairballError(),
  custom: () => new NoMoreLivesException(),
  plain: () => ({ statusCode: 409, message: 'No milk' }),
  foreign: () => ({ statusCode: 503, message: 'secret' }),
  hidden: () => Object.assign(new Error('secret'), { statusCode: 503, status: 503, expose: false }),
  bug: () => new TypeError('secret'),
  wrapped: () =>
    new nest.InternalServerErrorException(Object.assign(new Error('secret'), { table: 'secret' })),
  unserializable: () => new ConflictException({ secret: 1n }),
};

@Controller('errors')
class ErrorsController {
  @Post('class/:name')
  builtIn(@Param('name') name: string, @Body('response') response: unknown) {
    const Exception = Reflect.get(nest, name);
    throw new Exception(response);
  }

  @Post()
  plain(@Body() { response, status, options }) {
    throw new HttpException(response, status, options);
  }

  @Get('thrown/:name')
  thrown(@Param('name') name: string) {
    throw errors[name]() as Error;
  }

  @Get('late')
  late(@Res() reply) {
    reply.raw.write('begun');
    throw new ConflictException();
  }

  @Get('filtered')
  @UseFilters(RouteFilter)
  filtered() {
    throw new ConflictException();
  }

  @Get('inherited')
  @UseFilters(InheritingFilter)
  @UseGuards(UserGuard)
  inherited() {}
}

@Module({ controllers: [ErrorsController], providers: [{ provide: APP_FILTER, useClass: HairballFilter }] })
export class ExceptionsModule {}
